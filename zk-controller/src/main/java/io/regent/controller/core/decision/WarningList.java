package io.regent.controller.core.decision;

import java.util.ArrayList;
import java.util.List;

/** The warnings of one step. One event may name thousands of partitions; the log names a few. */
public final class WarningList {

    private static final int MAX_NAMED = 20;

    private final List<String> named = new ArrayList<>();
    private int count;

    public void add(String warning) {
        if (count++ < MAX_NAMED) {
            named.add(warning);
        }
    }

    public void addTo(DecisionBuilder builder) {
        named.forEach(builder::warn);
        if (count > MAX_NAMED) {
            builder.warn((count - MAX_NAMED) + " similar warnings are omitted");
        }
    }
}
