package io.regent.lab.paired;

/**
 * What a party has done in one round, or in several together.
 *
 * @param nanos for how long the load ran
 * @param cpu all that the servers used until the party's next slice, so that work which they defer is counted
 */
public record Slice(long operations, long nanos, CpuTime cpu) {
    public static final Slice NONE = new Slice(0, 0, CpuTime.NONE);

    public Slice plus(Slice other) {
        return new Slice(operations + other.operations, nanos + other.nanos, cpu.plus(other.cpu));
    }

    /** The servers' processor time for one operation, without that of the compilers. Not finite without operations. */
    public double cpuMicros() {
        return cpu.workNanos() / 1e3 / operations;
    }

    public double perSecond() {
        return 1e9 * operations / nanos;
    }
}
