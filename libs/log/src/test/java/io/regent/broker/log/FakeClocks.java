package io.regent.broker.log;

import io.regent.common.ExpiryClock;
import java.util.function.LongSupplier;

/** Creates clocks whose readings a test supplies. */
public final class FakeClocks {
    private FakeClocks() {}

    /** Returns a clock that trusts a single source. */
    public static ExpiryClock of(LongSupplier nowMs) {
        return of(nowMs, nowMs);
    }

    public static ExpiryClock of(LongSupplier earlierMs, LongSupplier laterMs) {
        return new ExpiryClock() {
            @Override
            public long earlierMs() {
                return earlierMs.getAsLong();
            }

            @Override
            public long laterMs() {
                return laterMs.getAsLong();
            }
        };
    }
}
