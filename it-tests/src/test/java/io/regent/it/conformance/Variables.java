package io.regent.it.conformance;

import com.google.common.primitives.Longs;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * What differs between any two clusters: ports, directories, ids and times. Scripts use these values by name, and
 * responses are compared with the names in their place. One thread at a time.
 */
final class Variables {
    private static final Pattern USE = Pattern.compile("\\$([a-zA-Z]+)");
    private static final Pattern RANDOM_SUFFIX = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Set<String> ARBITRARY =
            Set.of("topicId", "clusterId", "producerId", "sessionId", "usableBytes", "tokenId", "hmac");
    private static final Set<String> UNSET = Set.of("", "-1", Uuid.ZERO_UUID.toString());

    private final long startMs = System.currentTimeMillis();
    private final Map<String, String> values = new HashMap<>();
    private final Map<String, String> names = new HashMap<>();
    private final String directory;

    Variables(Map<Integer, Integer> ports, Path directory) {
        this.directory = directory.toString();
        ports.forEach((broker, port) -> keep("port" + broker, "port", port.toString()));
        keep("noSession", "sessionId", "0");
        keep("unknownId", "topicId", new Uuid(7, 7).toString());
        values.put("directory", this.directory);
        values.put("longestName", "n".repeat(249));
        values.put("longText", "t".repeat(5_000));
    }

    void keep(String name, String field, String value) {
        values.put(name, field.equals("hmac") ? escaped(value) : value);
        names.putIfAbsent(kindOf(field) + value, "$" + name);
    }

    /** Any bytes, as the content of a JSON string. */
    private static String escaped(String bytes) {
        return bytes.chars().mapToObj(each -> "\\u%04x".formatted(each)).collect(Collectors.joining());
    }

    String resolve(String text) {
        return USE.matcher(text)
                .replaceAll(use -> Matcher.quoteReplacement(
                        Objects.requireNonNull(values.get(use.group(1)), () -> "nothing was kept as " + use.group())));
    }

    String mask(String field, String value) {
        if (UNSET.contains(value)) {
            return value;
        }
        String name = names.get(kindOf(field) + value);
        if (name != null) {
            return name;
        }
        if (ARBITRARY.contains(field)) {
            return "(any)";
        }
        Long number = Longs.tryParse(value);
        if (number != null) {
            return number >= startMs && number <= System.currentTimeMillis() ? "(now)" : value;
        }
        return RANDOM_SUFFIX.matcher(value.replace(directory, "$directory")).replaceAll("(any)");
    }

    private static String kindOf(String field) {
        return field.equals("leader") ? "memberId" : field;
    }
}
