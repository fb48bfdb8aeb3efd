package io.regent.view.cluster;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.admin.reading.ClusterReadings;
import io.regent.admin.reading.Logs;
import io.regent.admin.reading.Reading;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.metadata.TopicMetadata;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Writes topics with their sizes and traffic, and the brokers' disks. docs/reference/topics-and-groups.md describes
 * each field. Any thread.
 */
public final class TopicsJson {
    private static final JsonFactory JSON = new JsonFactory();

    /** Enough for a healthy ZooKeeper. */
    private static final long SETTINGS_WAIT_MS = 200;

    private final BrokerInsight broker;
    private final ClusterReadings readings;
    private final Supplier<Overview> announced;

    TopicsJson(BrokerInsight broker, ClusterReadings readings, Supplier<Overview> announced) {
        this.broker = broker;
        this.readings = readings;
        this.announced = announced;
    }

    /** It also starts the reading of the logs, which then runs while the partitions are counted. */
    private Optional<Overview> overview() {
        readings.logs().refresh();
        return broker.brokers().getsAnnouncements()
                ? Optional.of(announced.get()).filter(Overview::isKnown)
                : readings.layout()
                        .map(layout ->
                                Overview.of(layout.snapshot(), announced.get().criteria(), AddedReplicas.NONE));
    }

    private boolean hasAllTopics() {
        return readings.layout().filter(layout -> layout.problems().isEmpty()).isPresent();
    }

    public void writeAll(OutputStream out, ClusterQuery query) throws IOException {
        // An empty list would claim that there are no topics.
        Optional<Overview> overview = overview().filter(now -> !now.topics().isEmpty() || hasAllTopics());
        Optional<List<TopicHealth>> matching = overview.map(now -> TopicHealth.matching(now, query));
        try (JsonGenerator json = JSON.createGenerator(out)) {
            Logs logs = start(json);
            json.writeObjectField(
                    "total", overview.map(now -> now.topics().size()).orElse(null));
            JsonFields.page(json, matching, query, (into, health) -> row(into, health, logs.of(health.topic())));
            json.writeEndObject();
        }
    }

    /** Writes one topic with its settings and its partitions, the worst first, if it is found. */
    public Lookup writeOne(OutputStream out, String name, ClusterQuery query) throws IOException {
        Optional<Overview> overview = overview();
        Optional<TopicMetadata> topic = overview.flatMap(now -> now.snapshot().topic(name));
        if (topic.isEmpty()) {
            return overview.isPresent() && hasAllTopics() ? Lookup.ABSENT : Lookup.NOT_KNOWN;
        }
        CompletableFuture<Optional<Map<String, String>>> settings = settings(name);
        List<Overview.Row> rows = overview.get()
                .rows(topic.get())
                .sorted(Comparator.comparing(Overview.Row::condition))
                .toList();
        try (JsonGenerator json = JSON.createGenerator(out)) {
            Logs.OfTopic logs = start(json).of(topic.get());
            row(json, TopicHealth.of(overview.get(), topic.get(), rows), logs);
            JsonFields.objects(
                    json,
                    "settings",
                    settings.join().map(found -> List.copyOf(new TreeMap<>(found).entrySet())),
                    TopicsJson::setting);
            JsonFields.page(
                    json,
                    Optional.of(rows),
                    query,
                    (into, row) ->
                            partition(into, row, logs.partition(row.state().partition())));
            json.writeEndObject();
        }
        return Lookup.FOUND;
    }

    /** This node has not read the settings of a topic that is new, or that was not announced to it. */
    private CompletableFuture<Optional<Map<String, String>>> settings(String topic) {
        Map<String, String> known = broker.topicSettings().get().overrides().get(topic);
        return known != null
                ? CompletableFuture.completedFuture(Optional.of(known))
                : broker.brokers()
                        .topicSettings(topic)
                        .handle((found, failure) -> Optional.ofNullable(found))
                        .completeOnTimeout(Optional.empty(), SETTINGS_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    /** Writes the log directories of each broker that is live or has replicas. */
    public void writeDisks(OutputStream out) throws IOException {
        Optional<List<Integer>> brokers =
                overview().map(now -> List.copyOf(now.brokers().keySet()));
        try (JsonGenerator json = JSON.createGenerator(out)) {
            Logs logs = start(json);
            JsonFields.objects(json, "brokers", brokers, (into, id) -> {
                into.writeNumberField("id", id);
                JsonFields.objects(
                        into, "dirs", Optional.ofNullable(logs.disks().get(id)), TopicsJson::directory);
            });
            json.writeEndObject();
        }
    }

    /** Waits a moment for the logs, and begins the object with what is known of their reading. */
    private Logs start(JsonGenerator json) throws IOException {
        Optional<Reading.Sample<Logs>> sample = readings.logs().get();
        Logs logs = sample.map(Reading.Sample::value).orElse(Logs.NOT_KNOWN);
        json.writeStartObject();
        JsonFields.times(json, sample);
        JsonFields.texts(json, "problems", Optional.of(logs.problems()));
        return logs;
    }

    private static void row(JsonGenerator json, TopicHealth health, Logs.OfTopic logs) throws IOException {
        json.writeStringField("name", health.topic().name());
        json.writeBooleanField("internal", health.isInternal());
        json.writeNumberField("partitions", health.topic().partitionCount());
        json.writeNumberField("replicationFactor", health.replicationFactor());
        json.writeStringField("condition", health.condition().text());
        json.writeNumberField("leaderless", health.leaderless());
        JsonFields.number(json, "belowMinIsr", health.belowMinIsr());
        json.writeNumberField("underReplicated", health.underReplicated());
        json.writeNumberField("copying", health.copying());
        JsonFields.number(json, "bytes", logs.bytes());
        JsonFields.number(json, "bytesOnDisk", logs.bytesOnDisk());
        JsonFields.number(json, "records", logs.records());
        JsonFields.rate(json, "recordsPerSecond", logs.recordsPerSecond());
        JsonFields.rate(json, "bytesPerSecond", logs.bytesPerSecond());
    }

    private static void setting(JsonGenerator json, Map.Entry<String, String> setting) throws IOException {
        json.writeStringField("key", setting.getKey());
        json.writeStringField("value", setting.getValue());
    }

    private static void partition(JsonGenerator json, Overview.Row row, Logs.OfPartition log) throws IOException {
        ClusterJson.row(json, row);
        JsonFields.number(json, "bytes", log.bytes());
        JsonFields.number(json, "startOffset", log.start());
        JsonFields.number(json, "endOffset", log.end());
    }

    private static void directory(JsonGenerator json, Logs.Directory directory) throws IOException {
        json.writeStringField("path", directory.path());
        JsonFields.number(json, "bytes", directory.bytes());
        JsonFields.number(json, "totalBytes", directory.totalBytes());
        JsonFields.number(json, "usableBytes", directory.usableBytes());
        json.writeStringField("error", directory.error().orElse(null));
    }
}
