package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.lab.paired.Servers;
import io.regent.local.node.RegentJvm;
import io.regent.local.process.CleanUp;
import io.regent.local.process.Processes;
import io.regent.local.process.TemporaryDirectory;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A {@link FloorServer} for each replica, and one for the consumer if the workload has one. They end with this JVM. One
 * thread.
 *
 * <p>The floor is the baseline: it shows what the kernel and the compression library need for the batches that brokers
 * get. A single leader pushes them to its followers. For {@link Workload#OPENMESSAGING} the batches have no keys, and
 * their size is the average that was measured for the first system. Each of them is also sent once from memory to the
 * consumer, whose CPU time is not counted.
 */
final class Floor implements AutoCloseable {
    private final TemporaryDirectory directory = new TemporaryDirectory("regent-floor-");
    private final List<Process> processes = new ArrayList<>();
    private final List<Path> logDirs = new ArrayList<>();
    private final List<Long> replicaPids = new ArrayList<>();
    private final CleanUp cleanUp = new CleanUp("floor-cleanup", this::clear);
    private final int leaderPort;
    private final boolean isMessaging;

    /** @throws CommandFailure when it does not start; nothing is left behind */
    Floor(Workload workload) {
        isMessaging = workload.kind == Workload.Kind.MESSAGING;
        try {
            List<String> followers = new ArrayList<>();
            while (followers.size() < workload.setup.brokers() - 1) {
                followers.add(startReplica(List.of()));
            }
            if (isMessaging) {
                followers.add(start(FloorServer.CONSUMER, List.of()));
            }
            leaderPort = Integer.parseInt(startReplica(followers));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private String startReplica(List<String> followerPorts) {
        logDirs.add(directory.path().resolve("replica-" + logDirs.size()));
        String port = start(logDirs.getLast().toString(), followerPorts);
        replicaPids.add(processes.getLast().pid());
        return port;
    }

    /** Returns the server's port. */
    private String start(String logDir, List<String> followerPorts) {
        return cleanUp.get(() -> {
            try {
                // The codecs unpack their native libraries, which a killed process would leave behind.
                List<String> jvm = List.of(
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        Servers.JVM_OPTION,
                        "--enable-native-access=ALL-UNNAMED",
                        "-Djava.io.tmpdir=" + directory.path());
                List<String> command = new ArrayList<>(
                        RegentJvm.plainCommand(jvm, "-cp", classPath(), FloorServer.class.getName(), logDir));
                command.addAll(followerPorts);
                processes.add(Processes.startPiped(Processes.bound(command)));
                return Optional.ofNullable(processes
                                .getLast()
                                .inputReader(StandardCharsets.US_ASCII)
                                .readLine())
                        .orElseThrow(() -> new IOException("its process ended"));
            } catch (IOException | URISyntaxException e) {
                throw new CommandFailure("cannot start a server of the floor: " + e.getMessage(), e);
            }
        });
    }

    /** The lab's jar has its own class loader, and so is not on the class path of this process. */
    private static String classPath() throws URISyntaxException {
        Path lab = Path.of(FloorServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return lab + File.pathSeparator + System.getProperty("java.class.path");
    }

    Servers servers() {
        return new Servers(replicaPids);
    }

    /** Sends the batches that brokers get, in as many requests. */
    Load open(Writes writes) {
        return new FloorLoad(writes);
    }

    private static List<File> filesIn(Path logDir) {
        return Stream.ofNullable(logDir.toFile().listFiles())
                .flatMap(Stream::of)
                .toList();
    }

    private void clear() {
        processes.forEach(process -> Processes.awaitExit(process.destroyForcibly()));
        directory.close();
    }

    @Override
    public void close() {
        cleanUp.close();
    }

    private final class FloorLoad implements Load {
        private final Driver driver = new Driver(ClientSettings.NONE);
        private final Writes writes;
        private final ByteBuffer batch;
        private long batches;
        private long requestsLeft;

        FloorLoad(Writes writes) {
            this.writes = writes;
            this.requestsLeft = Math.ceilDiv(MAX_BYTES, writes.payloadBytes());
            this.batch = ProduceFrame.batch(writes, 0).buffer();
            for (int connection = 0; connection < writes.connections(); connection++) {
                driver.addSender(
                        FloorServer.address(leaderPort), new Sender(writes.requestsOf(connection, logDirs.size())));
            }
        }

        private final class Sender implements Caller {
            private final List<List<Integer>> requests;
            private final List<ByteBuffer> frames;
            private int current;
            private long startNanos;

            Sender(List<List<Integer>> requests) {
                this.requests = requests;
                this.frames = requests.stream()
                        .map(partitions -> FloorLogs.frame(partitions, batch))
                        .toList();
            }

            @Override
            public ByteBuffer request(long startNanos) {
                this.startNanos = startNanos;
                return frames.get(current).clear();
            }

            @Override
            public void read(ByteBuffer response, LongConsumer completed) {
                batches += requests.get(current).size();
                current = (current + 1) % requests.size();
                completed.accept(startNanos);
            }
        }

        @Override
        public Tally run(Duration time, int pace) {
            long before = records();
            Tally tally = driver.run(time, pace, requestsLeft);
            requestsLeft -= tally.requests();
            return isMessaging ? new Tally(records() - before, tally.requests(), tally.nanos(), tally.micros()) : tally;
        }

        private long records() {
            return batches * writes.records();
        }

        @Override
        public boolean isFull() {
            return requestsLeft * writes.payloadBytes() < MIN_FREE_BYTES;
        }

        @Override
        public long check() {
            long bytes = batches * batch.remaining();
            for (Path logDir : logDirs) {
                long stored = filesIn(logDir).stream().mapToLong(File::length).sum();
                if (stored != bytes) {
                    throw new CommandFailure(
                            "a server holds " + stored + " bytes instead of the " + bytes + " acknowledged");
                }
            }
            return records();
        }

        @Override
        public void delete() {
            close();
            // The clean-up after Ctrl-C would fail if files were written while it deletes them.
            logDirs.stream()
                    .flatMap(logDir -> filesIn(logDir).stream())
                    .forEach(file -> cleanUp.before(() -> empty(file)));
        }

        /** The server appends, and so continues at the start. */
        private static void empty(File file) {
            try {
                Files.write(file.toPath(), new byte[0]);
            } catch (IOException e) {
                throw new CommandFailure("cannot empty " + file + ": " + e.getMessage(), e);
            }
        }

        @Override
        public void close() {
            driver.close();
        }
    }
}
