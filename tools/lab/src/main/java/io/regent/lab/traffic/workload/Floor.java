package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.local.node.RegentJvm;
import io.regent.local.process.CleanUp;
import io.regent.local.process.Processes;
import io.regent.local.process.TemporaryDirectory;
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
import org.apache.kafka.common.protocol.ApiKeys;

/** A {@link FloorServer} for each replica, the first of them the leader. They end with this JVM. One thread. */
final class Floor implements AutoCloseable {
    private final TemporaryDirectory directory = new TemporaryDirectory("regent-floor-");
    private final List<Process> processes = new ArrayList<>();
    private final List<Path> files = new ArrayList<>();
    private final CleanUp cleanUp = new CleanUp("floor-cleanup", this::clear);
    private final int leaderPort;

    /** @throws CommandFailure when it does not start; nothing is left behind */
    Floor(int replicas) {
        try {
            List<String> followers =
                    Stream.generate(() -> start(List.of())).limit(replicas - 1L).toList();
            leaderPort = Integer.parseInt(start(followers));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the server's port. */
    private String start(List<String> followerPorts) {
        return cleanUp.get(() -> {
            files.add(directory.path().resolve(files.size() + ".log"));
            try {
                Path classes = Path.of(FloorServer.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI());
                List<String> command = new ArrayList<>(RegentJvm.plainCommand(
                        List.of("-Xmx128m", "-XX:+UseSerialGC"),
                        "-cp",
                        classes.toString(),
                        FloorServer.class.getName(),
                        files.getLast().toString()));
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

    Servers servers() {
        return new Servers(processes.stream().map(Process::pid).toList());
    }

    /** Sends the requests that brokers get. */
    Load open(Writes writes) {
        return new FloorLoad(writes);
    }

    private void clear() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        directory.close();
    }

    @Override
    public void close() {
        cleanUp.close();
    }

    private final class FloorLoad implements Load {
        private final Driver driver = new Driver(ClientSettings.NONE);
        private final Writes writes;
        private long bytes;
        private long requests;

        FloorLoad(Writes writes) {
            this.writes = writes;
            for (int connection = 0; connection < writes.connections(); connection++) {
                driver.addSender(
                        FloorServer.address(leaderPort),
                        new Sender(new ProduceFrame(
                                "floor", List.of(0), writes, connection, ApiKeys.PRODUCE.latestVersion(false))));
            }
        }

        private final class Sender implements Caller {
            private final ProduceFrame frame;
            private long startNanos;

            Sender(ProduceFrame frame) {
                this.frame = frame;
            }

            @Override
            public ByteBuffer request(long startNanos) {
                this.startNanos = startNanos;
                ByteBuffer request = frame.next(0, startNanos);
                bytes += request.remaining();
                return request;
            }

            @Override
            public void read(ByteBuffer response, LongConsumer completed) {
                requests++;
                completed.accept(startNanos);
            }
        }

        @Override
        public Tally run(Duration time, int pace) {
            return driver.run(time, pace, Math.ceilDiv(MAX_BYTES - bytes, writes.payloadBytes()));
        }

        @Override
        public boolean isFull() {
            return bytes >= MAX_BYTES;
        }

        @Override
        public long check() {
            for (Path file : files) {
                if (file.toFile().length() != bytes) {
                    throw new CommandFailure("a server holds " + file.toFile().length() + " bytes instead of the "
                            + bytes + " acknowledged");
                }
            }
            return requests * writes.records();
        }

        @Override
        public void delete() {
            close();
            for (Path file : files) {
                try {
                    // The server appends, and so continues at the start.
                    Files.write(file, new byte[0]);
                } catch (IOException e) {
                    throw new CommandFailure("cannot empty " + file + ": " + e.getMessage(), e);
                }
            }
        }

        @Override
        public void close() {
            driver.close();
        }
    }
}
