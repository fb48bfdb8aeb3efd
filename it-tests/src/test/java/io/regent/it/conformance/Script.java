package io.regent.it.conformance;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The requests of a file in {@code resources/conformance}. A script looks like this:
 *
 * <pre>{@code
 * = offsets v0+
 * let topic:'read', topicId:'$read'
 * Fetch @123 fetchOffset:<0|7|-1>
 * }</pre>
 *
 * <ul>
 *   <li>{@code = title} begins a case, in the newest versions. With {@code v3+} or {@code v0-7} it runs once for each
 *       version, which {@code $v} stands for.
 *   <li>{@code Fetch @12 a:1, b:'x'} is a request to broker 1, then to broker 2, and {@code Fetch v4 @1} fixes the
 *       version. An indented line continues it.
 *   <li>{@code a:1} is a field of Kafka's protocol, at any depth and in the versions that have it. A list of structures
 *       that is not named has one element.
 *   <li>{@code let a:1} sets fields for the rest of the case; {@code defaults.txt} has those for all cases.
 *   <li>{@code <1|2>} makes one request for each alternative.
 *   <li>{@code records:{count:2}} makes records; {@link Batches} has the options.
 *   <li>{@code ; until a=1} repeats the request until all fields of that name have that value, in which {@code *}
 *       stands for any text.
 *   <li>{@code ; keep id=topicId} makes a field of the response known as {@code $id}; {@link Variables} has the
 *       built-in names.
 *   <li>{@code ; ignore text} leaves out the fields whose path has that text.
 *   <li>{@code ; later} does not wait for the response, and {@code ; collect} compares it now.
 *   <li>{@code ; as team root} names the senders in the tests with ACLs; {@link ScriptUsers} says who sends otherwise.
 *   <li>{@code ; unanswered} expects no response, and compares whether the connection stays open.
 * </ul>
 */
public final class Script {
    private static final Pattern TITLE = Pattern.compile("(.+?)(?: v(\\d+)(?:\\+|-(\\d+)))?");
    private static final Pattern REQUEST = Pattern.compile("(\\w+)(?: v(\\d+))? @(\\d+) ?(.*)");
    private static final Pattern ALTERNATIVES = Pattern.compile("<([^<>]*)>");
    private static final String LET = "let ";

    private final Map<Api, String> defaults = new HashMap<>();
    private final List<Step> steps = new ArrayList<>();

    private final Function<String, Api> apis;
    private final boolean allVersions;

    public Script(String name) {
        this(text(name), text("defaults"), Api.Kafka3::named, true);
    }

    /** Each case only in the first and the last of its versions. */
    public static Script shortened(String name) {
        return new Script(text(name), text("defaults"), Api.Kafka3::named, false);
    }

    /** A script in the directory {@code kafka4}, which may use the requests of consumer and streams groups. */
    public static Script ofKafka4(String name) {
        return new Script(text("kafka4/" + name), text("defaults") + text("kafka4/defaults"), Kafka4Api::named, true);
    }

    /** One line of such a script, without defaults. */
    public static Script ofKafka4Request(String line) {
        return new Script("\n= one request\n" + line, "", Kafka4Api::named, true);
    }

    private Script(String cases, String defaultFields, Function<String, Api> apis, boolean allVersions) {
        this.apis = apis;
        this.allVersions = allVersions;
        for (String line : lines(defaultFields)) {
            defaults.merge(apiOf(line), line.substring(line.indexOf(' ')) + ",", String::concat);
        }
        Splitter.on("\n= ")
                .splitToStream(AllKeys.fillIn(cases))
                .map(Script::lines)
                .filter(lines -> !lines.isEmpty())
                .forEach(lines -> addCase(lines.getFirst(), lines.subList(1, lines.size())));
    }

    List<Step> steps() {
        return steps;
    }

    public boolean sends(ApiKeys api, short version) {
        return steps.stream().anyMatch(step -> step.api().is(api) && step.version() == version);
    }

    private void addCase(String heading, List<String> lines) {
        Matcher title = matched(TITLE, heading);
        int newest = lines.stream()
                .flatMap(line -> alternatives(line).stream())
                .filter(line -> !line.startsWith(LET) && matched(REQUEST, line).group(2) == null)
                .mapToInt(line -> apiOf(line).latestVersion())
                .max()
                .orElse(0);
        int first = number(title.group(2), newest);
        int last = number(title.group(3), newest);
        for (int version = first; version <= last; version += allVersions ? 1 : Math.max(1, last - first)) {
            StringBuilder common = new StringBuilder();
            for (String written : lines) {
                String line = written.replace("$v", Integer.toString(version));
                if (line.startsWith(LET)) {
                    common.append(line.substring(LET.length())).append(',');
                    continue;
                }
                for (String request : alternatives(line)) {
                    addRequest(title.group(1), version, common.toString(), request);
                }
            }
        }
    }

    private void addRequest(String title, int versionOfCase, String common, String line) {
        List<String> parts = Splitter.on(" ; ").splitToList(line);
        Matcher request = matched(REQUEST, parts.getFirst());
        Api api = apiOf(line);
        short version = (short) number(request.group(2), Math.min(versionOfCase, api.latestVersion()));
        Map<String, String> clauses = parts.stream()
                .skip(1)
                .collect(Collectors.toMap(
                        Script::firstWord,
                        clause -> clause.substring(firstWord(clause).length())));
        request.group(3)
                .chars()
                .map(Character::getNumericValue)
                .forEach(broker -> steps.add(new Step(
                        title,
                        api,
                        version,
                        broker,
                        defaults.getOrDefault(api, "") + common,
                        request.group(4),
                        clauses)));
    }

    private static List<String> alternatives(String line) {
        Matcher choice = ALTERNATIVES.matcher(line);
        if (!choice.find()) {
            return List.of(line);
        }
        return Splitter.on('|')
                .splitToStream(choice.group(1))
                .flatMap(one ->
                        alternatives(line.substring(0, choice.start()) + one + line.substring(choice.end())).stream())
                .toList();
    }

    private Api apiOf(String line) {
        return apis.apply(firstWord(line));
    }

    private static String firstWord(String text) {
        return text.split(" ", 2)[0];
    }

    private static int number(String digits, int otherwise) {
        return digits == null ? otherwise : Integer.parseInt(digits);
    }

    private static Matcher matched(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("cannot read this line: " + line);
        }
        return matcher;
    }

    private static List<String> lines(String text) {
        return text.replaceAll("\n +", " ")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    static String text(String name) {
        try {
            return "\n"
                    + Resources.toString(Resources.getResource("conformance/" + name + ".txt"), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
