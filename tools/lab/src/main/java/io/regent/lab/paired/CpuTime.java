package io.regent.lab.paired;

/**
 * The processor time of some JVMs.
 *
 * @param totalNanos that of all their threads
 * @param compilerNanos the part of it that the JIT compilers used
 */
public record CpuTime(long totalNanos, long compilerNanos) {
    public static final CpuTime NONE = new CpuTime(0, 0);

    public CpuTime plus(CpuTime other) {
        return new CpuTime(totalNanos + other.totalNanos, compilerNanos + other.compilerNanos);
    }

    public CpuTime since(CpuTime start) {
        return new CpuTime(totalNanos - start.totalNanos, compilerNanos - start.compilerNanos);
    }

    /** The time without that of the compilers, whose work ends at some age and so is no cost of an operation. */
    public long workNanos() {
        return totalNanos - compilerNanos;
    }

    public double compilerPercent() {
        return 100.0 * compilerNanos / Math.max(1, totalNanos);
    }
}
