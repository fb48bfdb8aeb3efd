package io.regent.it.random;

import io.regent.it.random.Situation.Program;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares what {@code regent health} has printed with the truth. Pure. */
record HealthOutput(int exitCode, String text) {
    private static final String SHORTAGE = "disk|space|reserve";

    /** Lists the troubles that the output omits, and those that it reports although they have ended. */
    List<String> misstatements(Situation now) {
        List<String> found = new ArrayList<>();
        for (int broker : Setup.BROKERS) {
            if (says(broker, "(is|are) down") != now.away().contains(broker)) {
                found.add("whether broker " + broker + " is down");
            }
        }
        for (int broker : now.running(Program.REGENT)) {
            if (now.full().stream().anyMatch(disk -> disk.broker() == broker) && !says(broker, SHORTAGE)) {
                found.add("the full disk of broker " + broker);
            }
        }
        if (now.clock().isEmpty() && contains("clock.*(ahead of|behind)")) {
            found.add("a clock that is right");
        }
        if (now.full().isEmpty() && now.away().isEmpty() && !isHealthy()) {
            found.add("a cluster that works");
        }
        if (now.equals(Situation.REPAIRED) && contains("warning")) {
            found.add("a warning without a cause");
        }
        return withText(found);
    }

    /** Lists those of the partitions that refuse writes for which the output has no fitting problem. */
    List<String> unexplained(Situation now, Collection<Placement> refusing) {
        return withText(refusing.stream()
                .filter(partition -> !explains(now, partition))
                .map(Placement::toString)
                .toList());
    }

    private boolean explains(Situation now, Placement partition) {
        return exitCode != 0
                && text.startsWith("Unhealthy")
                && (partition.brokers().stream().anyMatch(broker -> says(broker, "(is|are) down"))
                        || (now.isShortOfSpace(partition) && contains("problem: .*(" + SHORTAGE + ")")));
    }

    private boolean isHealthy() {
        return exitCode == 0 && text.startsWith("Healthy");
    }

    /** Whether one line has these words, and names the broker alone or in a list. */
    private boolean says(int broker, String words) {
        return contains("(?m)^(?=.*(" + words + ")).*brokers? (\\d+(, ?| and ))*" + broker + "\\b");
    }

    private boolean contains(String regex) {
        return Pattern.compile(regex).matcher(text).find();
    }

    private List<String> withText(List<String> found) {
        return found.isEmpty()
                ? found
                : Stream.concat(found.stream(), Stream.of("in: " + text.strip()))
                        .toList();
    }
}
