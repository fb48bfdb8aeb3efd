package io.regent.lab.compare;

/**
 * The measured values of one start of a broker.
 *
 * @param kind the contents of the log directory at the start
 * @param servesMs from the start of the process until it served, milliseconds
 * @param cpuMs the process's CPU time until then, milliseconds
 * @param residentKb its resident memory after the idle time, in units of 1024 bytes
 */
record Measurement(Kind kind, long servesMs, long cpuMs, long residentKb) {
    /** The contents of the log directory at the start. */
    enum Kind {
        EMPTY,
        WITH_TOPIC
    }

    @Override
    public String toString() {
        return (kind == Kind.EMPTY ? "on an empty log directory" : "with the topic") + " serves after " + servesMs
                + " ms (" + cpuMs + " ms of CPU time), " + residentKb / 1024 + " MB resident";
    }
}
