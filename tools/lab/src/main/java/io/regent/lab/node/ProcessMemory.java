package io.regent.lab.node;

import io.regent.admin.common.CommandFailure;
import io.regent.local.process.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * Reads a process's resident memory, current and peak, from the operating system.
 *
 * <p>Stateless; any thread.
 */
public final class ProcessMemory {
    private static final String RESIDENT = "VmRSS:";
    private static final String PEAK = "VmHWM:";

    private ProcessMemory() {}

    /**
     * Resident memory in units of 1024 bytes. Without Linux's {@code /proc}, it comes from {@code ps}.
     *
     * @throws CommandFailure when the system does not provide it
     */
    public static long residentKb(long pid) {
        OptionalLong resident = fromProc(pid, RESIDENT);
        try {
            return resident.isPresent() ? resident.getAsLong() : fromPs(pid);
        } catch (IOException | NumberFormatException e) {
            throw new CommandFailure("cannot read the memory of process " + pid + ": " + e.getMessage(), e);
        }
    }

    /** The peak of resident memory in units of 1024 bytes; empty without Linux's {@code /proc}. */
    public static OptionalLong peakKb(long pid) {
        return fromProc(pid, PEAK);
    }

    private static OptionalLong fromProc(long pid, String key) {
        try {
            return OptionalLong.of(parse(lines(status(pid)), key));
        } catch (IOException | NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    private static Path status(long pid) {
        return Path.of("/proc", Long.toString(pid), "status");
    }

    private static List<String> lines(Path status) throws IOException {
        return Files.readAllLines(status, StandardCharsets.ISO_8859_1);
    }

    /** Reads the lines of Linux's {@code /proc/PID/status}. */
    static long parse(List<String> status, String key) throws IOException {
        String line = status.stream()
                .filter(candidate -> candidate.startsWith(key))
                .findFirst()
                .orElseThrow(() -> new IOException("no line " + key));
        return Long.parseLong(line.replaceAll("\\D", ""));
    }

    private static long fromPs(long pid) throws IOException {
        List<String> ps = List.of("ps", "-o", "rss=", "-p", Long.toString(pid));
        return Long.parseLong(Processes.run(ps, Processes.UTILITY_TIMEOUT).output());
    }
}
