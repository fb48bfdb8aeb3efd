package io.regent.lab.report;

import static io.regent.lab.report.Html.tag;

import io.regent.cli.common.Home;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How, when and where a command was run.
 *
 * @param command as a shell takes it
 * @param version of Regent
 */
public record Invocation(String command, Instant started, String machine, String version) {
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

    /** Reports are passed around, and the value of such a setting must not be. */
    private static final Pattern SECRET = Pattern.compile("(?is)((?:password|secret|jaas\\.config|\\.key)=).*");

    /** The command that begins now, with these arguments. */
    public static Invocation of(List<String> arguments) {
        var system = ManagementFactory.getOperatingSystemMXBean();
        return new Invocation(
                Stream.concat(Stream.of(Home.command()), arguments.stream())
                        .map(word -> quoted(SECRET.matcher(word).replaceFirst("$1[hidden]")))
                        .collect(Collectors.joining(" ")),
                Instant.now().truncatedTo(ChronoUnit.SECONDS),
                system.getAvailableProcessors() + " cores, " + system.getName() + " " + system.getVersion() + ", JDK "
                        + Runtime.version(),
                Objects.requireNonNullElse(Invocation.class.getPackage().getImplementationVersion(), "unknown"));
    }

    private static String quoted(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    List<Html> html() {
        return List.of(
                tag("pre.card", command),
                HtmlTable.pairs(List.of(
                        List.of("Started", started),
                        List.of("Machine", machine),
                        List.of("Regent's version", version))));
    }
}
