package io.regent.lab.drill;

/** The time between two acknowledged writes of a partition. */
record Gap(long fromNanos, long toNanos) {
    long nanos() {
        return toNanos - fromNanos;
    }

    /** The same gap on a clock that starts at this time. */
    Gap since(long startNanos) {
        return new Gap(fromNanos - startNanos, toNanos - startNanos);
    }
}
