package io.regent.controller.search;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Lets ordinary code make arbitrary choices, and runs it once for each combination of them. */
final class Choices {
    private final List<Integer> picked = new ArrayList<>();
    private final List<Integer> counts = new ArrayList<>();
    private int position;

    private Choices() {}

    /** @param run must depend on nothing but its choices */
    static <T> List<T> outcomes(Function<Choices, T> run) {
        Choices choices = new Choices();
        List<T> outcomes = new ArrayList<>(1);
        do {
            outcomes.add(run.apply(choices));
        } while (choices.advance());
        return outcomes;
    }

    /** Returns a number below {@code count}. */
    int pick(int count) {
        if (position == picked.size()) {
            picked.add(0);
            counts.add(count);
        }
        return picked.get(position++);
    }

    private boolean advance() {
        position = 0;
        while (!picked.isEmpty() && picked.getLast() + 1 == counts.getLast()) {
            picked.removeLast();
            counts.removeLast();
        }
        if (picked.isEmpty()) {
            return false;
        }
        picked.add(picked.removeLast() + 1);
        return true;
    }
}
