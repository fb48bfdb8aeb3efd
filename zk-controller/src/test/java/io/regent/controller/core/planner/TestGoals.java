package io.regent.controller.core.planner;

import io.regent.controller.core.planner.Goal.Measure;
import java.util.OptionalInt;

/** The planner's goals for tests. */
public final class TestGoals {
    public static final Goal BALANCE = new Goal(topic -> true, OptionalInt.empty(), Measure.COUNT, false);

    private TestGoals() {}
}
