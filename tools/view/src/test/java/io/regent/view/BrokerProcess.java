package io.regent.view;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.testing.ChildJvm;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.awaitility.Awaitility;

/** A broker in a JVM of its own, which a test can kill. One thread. */
final class BrokerProcess implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(2);

    final int id;
    final String address;
    final String page;

    private final Path directory;
    private Process process;

    /**
     * @param directory for its logs and its output
     * @param more lines of its properties file, which replace the others
     */
    BrokerProcess(int id, Path directory, String zooKeeper, String... more) throws IOException {
        this.id = id;
        this.address = "127.0.0.1:" + TestPorts.next();
        String admin = "127.0.0.1:" + TestPorts.next();
        this.page = "http://" + admin + "/";
        this.directory = Files.createDirectories(directory.resolve("broker-" + id));
        Files.write(
                this.directory.resolve("server.properties"),
                List.of(
                        "broker.id=" + id,
                        "listeners=PLAINTEXT://" + address,
                        "log.dirs=" + this.directory.resolve("data"),
                        "zookeeper.connect=" + zooKeeper,
                        "regent.admin.listener=" + admin,
                        "offsets.topic.num.partitions=1",
                        "transaction.state.log.num.partitions=1",
                        "transaction.abort.timed.out.transaction.cleanup.interval.ms=200",
                        "log.cleaner.dedupe.buffer.size=2097152",
                        "auto.leader.rebalance.enable=false",
                        String.join("\n", more)));
    }

    /** Runs a broker until the process is killed. */
    public static void main(String... arguments) {
        BrokerServer.start(BrokerConfig.load(Path.of(arguments[0]), Map.of())).awaitTermination();
    }

    /** Adds settings for the next start. */
    void override(Map<String, String> settings) throws IOException {
        Properties properties = new Properties();
        properties.putAll(settings);
        try (OutputStream out =
                Files.newOutputStream(directory.resolve("server.properties"), StandardOpenOption.APPEND)) {
            properties.store(out, null);
        }
    }

    void start() throws IOException {
        process = new ProcessBuilder(ChildJvm.command(
                        List.of("-Xmx300m", "-XX:+UseSerialGC"),
                        BrokerProcess.class,
                        directory.resolve("server.properties").toString()))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    void awaitReady() {
        Awaitility.await("broker " + id + " is ready")
                .atMost(START)
                .ignoreExceptions()
                .until(() -> get("readyz").statusCode() == 200);
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create(page + path)).build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    Duration processorTime() {
        return process.info().totalCpuDuration().orElseThrow();
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Override
    public void close() throws Exception {
        if (process != null) {
            kill();
            System.out.println("--- the output of broker " + id);
            System.out.println(Files.readString(directory.resolve("output")));
        }
    }
}
