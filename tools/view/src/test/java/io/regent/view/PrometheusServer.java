package io.regent.view;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.testing.Programs;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The Prometheus of this machine, which scrapes brokers each second. One thread. */
final class PrometheusServer implements AutoCloseable {
    private final String address = "127.0.0.1:" + TestPorts.next();
    private final HttpClient client = HttpClient.newHttpClient();
    private final Path output;
    private final Process process;

    PrometheusServer(Path directory, List<BrokerProcess> brokers) throws IOException {
        List<String> targets = brokers.stream()
                .map(broker -> "'" + URI.create(broker.page).getAuthority() + "'")
                .toList();
        Path config = Files.writeString(
                directory.resolve("prometheus.yml"),
                "scrape_configs: [{job_name: kafka, scrape_interval: 1s, static_configs: [{targets: " + targets
                        + "}]}]");
        output = directory.resolve("prometheus.log");
        process = new ProcessBuilder(
                        Programs.find("prometheus").getPath(),
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=" + address,
                        "--log.level=warn")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Whether a query in PromQL finds any series. */
    boolean finds(String query) {
        URI uri = URI.create(
                "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        try {
            String answer = client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
            return !new ObjectMapper().readTree(answer).at("/data/result").isEmpty();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("Prometheus does not answer", e);
        }
    }

    /** What it has complained about while it scraped. */
    List<String> warnings() throws IOException {
        return Files.readAllLines(output).stream()
                .filter(line -> line.contains("scrape"))
                .toList();
    }

    @Override
    public void close() {
        client.close();
        // After the end, onExit() would wait for any other process or thread that has got the same pid.
        if (process.destroyForcibly().isAlive()) {
            process.onExit().join();
        }
    }
}
