package io.regent.local.node;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets the user's garbage collector replace Regent's choice in a JVM that a command starts. The JVM refuses to start
 * with two collectors, so the last one that the user has selected turns the others off. {@code bin/regent} follows the
 * same rule.
 *
 * <p>Stateless; any thread.
 */
final class GarbageCollector {
    private static final Pattern SELECTION = Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");

    /** Epsilon is left out, because the JVM accepts its option only after experimental options are unlocked. */
    private static final List<String> ALL_OFF =
            List.of("-XX:-UseSerialGC", "-XX:-UseParallelGC", "-XX:-UseG1GC", "-XX:-UseZGC", "-XX:-UseShenandoahGC");

    private GarbageCollector() {}

    /**
     * The options for a JVM that inherits this process's environment, where a variable such as
     * {@code JAVA_TOOL_OPTIONS} may select a collector.
     */
    static List<String> withInherited(List<String> options) {
        return Stream.concat(options.stream(), overrides(List.of(), System.getenv()).stream())
                .toList();
    }

    /**
     * The options to put after all others; empty if the user has selected no collector.
     *
     * @param userOptions those options on the JVM's command line that come from the user
     */
    static List<String> overrides(List<String> userOptions, Map<String, String> environment) {
        List<String> inOrderOfReading = Stream.of(
                        RegentJvm.words(environment.get("JAVA_TOOL_OPTIONS")),
                        RegentJvm.words(environment.get("JDK_JAVA_OPTIONS")),
                        userOptions,
                        RegentJvm.words(environment.get("_JAVA_OPTIONS")))
                .flatMap(List::stream)
                .toList();
        return lastSelection(inOrderOfReading)
                .map(selection ->
                        Stream.concat(ALL_OFF.stream(), Stream.of(selection)).toList())
                .orElse(List.of());
    }

    private static Optional<String> lastSelection(List<String> options) {
        Optional<String> last = Optional.empty();
        for (String option : options) {
            last = SELECTION.matcher(option).matches()
                    ? Optional.of(option)
                    : last.filter(selection -> !option.equals(selection.replace('+', '-')));
        }
        return last;
    }
}
