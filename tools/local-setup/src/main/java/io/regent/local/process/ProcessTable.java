package io.regent.local.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Looks up processes in the operating system, and detects that a pid was reused by another process.
 *
 * <p>Stateless; any thread. Sends no signals.
 */
public final class ProcessTable {
    /** Start times are derived from the boot time, which the system gives in whole seconds and may correct by one. */
    private static final long START_TOLERANCE_MS = 2_000;

    private static final Path PROC = Path.of("/proc");

    /** The position of {@code num_threads} in /proc/PID/stat, among the fields after the command. */
    private static final int THREADS_FIELD = 17;

    private ProcessTable() {}

    /** The process's current state. */
    public static ProcessState stateOf(NodeProcess process) {
        return find(process)
                .map(handle -> stateOfLetter(letterOf(handle.pid())))
                .orElse(ProcessState.GONE);
    }

    /** The process, if it still runs and its pid was not reused. */
    public static Optional<ProcessHandle> find(NodeProcess process) {
        return ProcessHandle.of(process.pid()).filter(handle -> isSame(process, NodeProcess.of(handle)));
    }

    /** Processor time of a process in milliseconds; 0 when it has ended. */
    public static long cpuMs(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .map(Duration::toMillis)
                .orElse(0L);
    }

    /** Whether both are the same process; an unknown start time matches any. */
    static boolean isSame(NodeProcess recorded, NodeProcess seen) {
        return recorded.pid() == seen.pid()
                && (recorded.startedMs() == 0
                        || seen.startedMs() == 0
                        || Math.abs(recorded.startedMs() - seen.startedMs()) <= START_TOLERANCE_MS);
    }

    /** Reads a process state letter as ps(1) and /proc print it. */
    static ProcessState stateOfLetter(char state) {
        return switch (state) {
            case 'T', 't' -> ProcessState.PAUSED;
            // A zombie has ended; only its parent has not read the exit status yet.
            case 'Z', 'X', 'x' -> ProcessState.GONE;
            default -> ProcessState.RUNNING;
        };
    }

    private static char letterOf(long pid) {
        try {
            return Files.exists(PROC.resolve("self/stat")) ? stateInProc(pid) : stateFromPs(pid);
        } catch (IOException e) {
            return 'X';
        }
    }

    private static char stateInProc(long pid) throws IOException {
        String stat = Files.readString(PROC.resolve(Long.toString(pid)).resolve("stat"), StandardCharsets.ISO_8859_1);
        // "pid (command) state ...", and a command may itself hold parentheses and spaces.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        if (fields.length <= THREADS_FIELD) {
            return 'X';
        }
        // The state is that of the first thread, but only the end of the last one releases ports and file locks.
        char state = fields[0].charAt(0);
        return state == 'Z' && Integer.parseInt(fields[THREADS_FIELD]) > 1 ? 'R' : state;
    }

    private static char stateFromPs(long pid) throws IOException {
        Processes.Result ps =
                Processes.run(List.of("ps", "-o", "stat=", "-p", Long.toString(pid)), Processes.UTILITY_TIMEOUT);
        return ps.succeeded() && !ps.output().isEmpty() ? ps.output().charAt(0) : 'X';
    }
}
