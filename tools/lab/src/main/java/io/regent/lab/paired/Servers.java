package io.regent.lab.paired;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.regent.local.process.ProcessTable;
import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The running JVMs of a system, and their processor time. One thread.
 *
 * <p>On Linux, the time is exact to the nanosecond and includes threads that have ended. Elsewhere it is in
 * milliseconds, and the compilers' part is unknown.
 */
public final class Servers {
    /** The option that the JVMs need, because their compiler threads are looked up only once. */
    public static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

    private static final Pattern COMPILER = Pattern.compile("^C[12] CompilerThre");
    private static final boolean IS_LINUX = Files.exists(Path.of("/proc/self/schedstat"));

    private final List<Long> pids;

    /** The last time that was read of each process. It stays when the process ends. */
    private final Map<Long, Long> processNanos = new HashMap<>();

    /** The same for each compiler thread, by its directory in {@code /proc}. */
    private final Map<Path, Long> compilerNanos = new HashMap<>();

    /** @param pids of JVMs that have finished starting */
    public Servers(List<Long> pids) {
        this.pids = List.copyOf(pids);
        pids.stream()
                .flatMap(pid -> Stream.ofNullable(new File("/proc/" + pid + "/task").listFiles()))
                .flatMap(Stream::of)
                .map(File::toPath)
                .filter(thread -> IS_LINUX
                        && read(thread.resolve("comm"))
                                .filter(COMPILER.asPredicate())
                                .isPresent())
                .forEach(thread -> compilerNanos.put(thread, 0L));
    }

    public List<Long> pids() {
        return pids;
    }

    public boolean seesCompilers() {
        return !compilerNanos.isEmpty();
    }

    /** The time since the JVMs started. */
    public CpuTime cpuTime() {
        compilerNanos.replaceAll((thread, last) -> read(thread.resolve("schedstat"))
                .map(line -> Long.parseLong(line.substring(0, line.indexOf(' '))))
                .orElse(last));
        for (long pid : pids) {
            long nanos = IS_LINUX ? ProcessClock.nanos(pid) : TimeUnit.MILLISECONDS.toNanos(ProcessTable.cpuMs(pid));
            processNanos.merge(pid, nanos, Math::max);
        }
        return new CpuTime(sum(processNanos), sum(compilerNanos));
    }

    private static long sum(Map<?, Long> times) {
        return times.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IOException threadHasEnded) {
            return Optional.empty();
        }
    }

    /**
     * Linux's clock of a process's processor time. {@code /proc} has that time only in steps of 10 ms, or else for each
     * thread, without the threads that have ended.
     */
    private static final class ProcessClock {
        private static final MethodHandle CLOCK_OF = function("clock_getcpuclockid");
        private static final MethodHandle TIME_OF = function("clock_gettime");

        @SuppressWarnings("restricted") // Both functions take an int and a pointer, and return an int.
        private static MethodHandle function(String name) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
        }

        /** Returns 0 if the process has ended. */
        static long nanos(long pid) {
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment clock = arena.allocate(JAVA_INT);
                MemorySegment time = arena.allocate(JAVA_LONG, 2);
                boolean isRead = (int) CLOCK_OF.invokeExact((int) pid, clock) == 0
                        && (int) TIME_OF.invokeExact(clock.get(JAVA_INT, 0), time) == 0;
                return isRead
                        ? TimeUnit.SECONDS.toNanos(time.getAtIndex(JAVA_LONG, 0)) + time.getAtIndex(JAVA_LONG, 1)
                        : 0;
            } catch (Throwable e) {
                throw new IllegalStateException("cannot read the processor time of process " + pid, e);
            }
        }
    }
}
