package io.regent.local.process;

import java.time.Instant;

/**
 * Identifies an operating-system process by pid and start time, as the system may reuse the pid alone.
 *
 * @param pid the process id
 * @param startedMs when the process started, milliseconds since the epoch, or 0 where the system does not provide it
 */
public record NodeProcess(long pid, long startedMs) {
    /** The identity of a process that runs now. */
    public static NodeProcess of(ProcessHandle handle) {
        return new NodeProcess(
                handle.pid(),
                handle.info().startInstant().map(Instant::toEpochMilli).orElse(0L));
    }
}
