package io.regent.it.random;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Random choices for one purpose. Each purpose has its own sequence, so that timing in one does not change another. One
 * thread.
 */
final class Dice {
    private final SplittableRandom random;

    Dice(long seed, String purpose) {
        this.random = new SplittableRandom(new SplittableRandom(seed).nextLong() + purpose.hashCode());
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    /** Both bounds are included. */
    int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** One of these values, as the text of a setting. */
    String setting(Object... choices) {
        return pick(List.of(choices)).toString();
    }

    <T> List<T> some(List<T> choices, int percent) {
        return choices.stream().filter(choice -> chance(percent)).toList();
    }

    <T> List<T> shuffled(List<T> choices) {
        List<T> copy = new ArrayList<>(choices);
        Collections.shuffle(copy, random);
        return copy;
    }
}
