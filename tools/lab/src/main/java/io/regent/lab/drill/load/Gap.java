package io.regent.lab.drill.load;

/** The time between two acknowledged writes of a partition. */
public record Gap(long fromNanos, long toNanos) {
    public long nanos() {
        return toNanos - fromNanos;
    }

    /** The same gap on a clock that starts at this time. */
    public Gap since(long startNanos) {
        return new Gap(fromNanos - startNanos, toNanos - startNanos);
    }
}
