package io.regent.lab.traffic.workload;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.regent.local.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Gives the clients in this process cores of their own, and the servers the others, until it is closed. On shared
 * cores, a broker with many threads takes time from the clients, and a figure then depends on the scheduler. It needs
 * Linux's {@code taskset}. One thread.
 */
final class CoreSplit implements AutoCloseable {
    private static final String ALLOWED = "Cpus_allowed_list:";

    /** The Java clients need about half as much processor time as three brokers. */
    private static final int CORES_PER_CLIENT_CORE = 3;

    /** How often {@code taskset} is tried. It fails if a thread ends while it works. */
    private static final int ATTEMPTS = 3;

    private final List<Long> servers;
    private final List<Integer> cores;

    private CoreSplit(List<Long> servers, List<Integer> cores) {
        this.servers = servers;
        this.cores = cores;
    }

    /**
     * Returns empty, and leaves the cores shared, if there is only one or the system does not allow a split.
     *
     * @param servers their pids
     */
    static Optional<CoreSplit> apply(List<Long> servers) {
        List<Integer> cores = allowedCores();
        if (cores.size() < 2) {
            return Optional.empty();
        }
        CoreSplit split = new CoreSplit(servers, cores);
        if (split.assign(cores.subList(0, split.clientCores()), cores.subList(split.clientCores(), cores.size()))) {
            return Optional.of(split);
        }
        split.close();
        return Optional.empty();
    }

    int clientCores() {
        return Math.max(1, cores.size() / CORES_PER_CLIENT_CORE);
    }

    /** The cores that this process may use; none without Linux's {@code /proc}. */
    static List<Integer> allowedCores() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith(ALLOWED))
                    .flatMap(line -> parse(line.substring(ALLOWED.length())).stream())
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Reads a list such as {@code 0-3,8}. */
    static List<Integer> parse(String list) {
        return Splitter.on(',')
                .trimResults()
                .splitToStream(list)
                .map(range -> Splitter.on('-').splitToList(range))
                .flatMapToInt(ends ->
                        IntStream.rangeClosed(Integer.parseInt(ends.getFirst()), Integer.parseInt(ends.getLast())))
                .boxed()
                .toList();
    }

    private boolean assign(List<Integer> ofClients, List<Integer> ofServers) {
        boolean isAssigned = pin(ProcessHandle.current().pid(), ofClients);
        for (long pid : servers) {
            isAssigned &= pin(pid, ofServers);
        }
        return isAssigned;
    }

    private static boolean pin(long pid, List<Integer> cores) {
        List<String> command =
                List.of("taskset", "-a", "-p", "-c", Joiner.on(',').join(cores), Long.toString(pid));
        try {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                if (Processes.run(command, Processes.UTILITY_TIMEOUT).succeeded()) {
                    return true;
                }
            }
            return false;
        } catch (IOException missing) {
            return false;
        }
    }

    /** Gives all cores back. The next cluster inherits those of this process. */
    @Override
    public void close() {
        var _ = assign(cores, cores);
    }
}
