package io.regent.it.storage.mishap;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** One mishap of one topic. */
record Row(int number, Scene scene, Content content, int replicas, List<Step> steps, Optional<Exemption> exemption) {
    Row except(Exemption reason) {
        return new Row(number, scene, content, replicas, steps, Optional.of(reason));
    }

    boolean has(Exemption reason) {
        return exemption.equals(Optional.of(reason));
    }

    /** Whether consumers must wait until an operator acts. */
    boolean waits() {
        return has(Exemption.AWAITS_OPERATOR) || has(Exemption.FOLLOWER_AT_GAP);
    }

    /** Describes the row within its scene, as in {@code 2 plain x1: remove middle}. */
    String title() {
        return "%d %s x%d: %s"
                .formatted(
                        number,
                        words(content),
                        replicas,
                        steps.stream().map(Step::title).collect(joining(", ")));
    }

    /** Returns the name of a constant as ordinary words. */
    static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
