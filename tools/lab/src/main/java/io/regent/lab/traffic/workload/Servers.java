package io.regent.lab.traffic.workload;

import io.regent.local.process.ProcessTable;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The processes of a system, as the operating system sees them. Any thread. */
record Servers(List<Long> pids) {
    /** The unit of times in {@code /proc}. */
    private static final long TICK_MS = 10;

    /** After the name in a thread's {@code stat}: ten fields and the state, then its user time and its system time. */
    private static final Pattern COMPILER = Pattern.compile("\\(C[12] CompilerThre.*\\)(?: \\S+){11} (\\d+) (\\d+) ");

    long cpuMs() {
        return pids.stream().mapToLong(ProcessTable::cpuMs).sum();
    }

    /** The part of {@link #cpuMs} that the JVMs' compilers have used; empty without Linux's {@code /proc}. */
    OptionalLong compilerMs() {
        List<File> threads = pids.stream()
                .flatMap(pid -> Stream.ofNullable(new File("/proc/" + pid + "/task").listFiles()))
                .flatMap(Stream::of)
                .toList();
        return threads.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(threads.stream()
                        .map(Servers::stat)
                        .mapToLong(Servers::compilerMs)
                        .sum());
    }

    private static String stat(File thread) {
        try {
            return Files.readString(thread.toPath().resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            // The thread has ended.
            return "";
        }
    }

    /** Returns the CPU time in a thread's {@code stat} line, or 0 if the thread is not a compiler thread. */
    static long compilerMs(String stat) {
        Matcher times = COMPILER.matcher(stat);
        return times.find() ? TICK_MS * (Long.parseLong(times.group(1)) + Long.parseLong(times.group(2))) : 0;
    }
}
