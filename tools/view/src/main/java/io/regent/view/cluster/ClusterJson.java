package io.regent.view.cluster;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.base.Suppliers;
import io.regent.admin.reading.ClusterReadings;
import io.regent.broker.api.routing.HealthReport;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.cluster.insight.OperationsState;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.controller.election.fitness.Finding;
import io.regent.controller.loop.status.NoticedDeath;
import io.regent.metadata.ForeignRate;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes the cluster as JSON. docs/reference/cluster-json.md describes each field; fields are added, and never changed
 * or removed.
 *
 * <p>Any thread. Times are in milliseconds since 1970.
 */
public final class ClusterJson implements AutoCloseable {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int SHOWN_CHANGES = 50;

    /** A new controller reaches all brokers within this time, even in a large cluster. */
    private static final long ANNOUNCEMENT_MS = 10_000;

    /** The search for obstacles looks at each partition, and the page polls four times as often. */
    private static final Duration OBSTACLES_VALID = Duration.ofSeconds(1);

    private final BrokerInsight broker;
    private final Supplier<HealthReport> health;
    private final ClusterHistory history;
    private final Terms terms;
    private final ClusterGauges gauges;
    private final ReassignmentsJson reassignments;
    private final TransactionsJson transactions;
    private final Latest<List<ForeignRate>> lowerRates;
    private final TopicsJson topics;
    private final GroupsJson groups;

    public ClusterJson(BrokerInsight broker, ClusterReadings readings) {
        this.broker = broker;
        this.health = Suppliers.memoizeWithExpiration(broker.health()::get, OBSTACLES_VALID);
        this.reassignments =
                new ReassignmentsJson(broker.reassignments(), () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        this.history = new ClusterHistory(
                broker.metadata().current(),
                () -> new HealthCriteria(
                        broker.topicSettings().get(),
                        broker.controller().withUncappedMinIsr(),
                        broker.controller().defaultMinIsr(),
                        reassignments.added()),
                broker.controller()::suspected,
                System::currentTimeMillis);
        this.gauges = new ClusterGauges(history::overview);
        this.terms = new Terms(broker.brokerId(), broker.controller());
        this.transactions = new TransactionsJson(broker.transactions(), System::currentTimeMillis);
        this.lowerRates = new Latest<>(broker.lowerRates());
        this.topics = new TopicsJson(broker, readings, history::overview);
        this.groups = new GroupsJson(readings.groups());
        broker.metadata().addListener(history);
        broker.metadata().addListener((now, deleted) -> terms.refresh());
        history.start();
    }

    public TopicsJson topics() {
        return topics;
    }

    public GroupsJson groups() {
        return groups;
    }

    /** Writes the cluster, with the partitions that are wanted. */
    public void write(OutputStream out, ClusterQuery query) throws IOException {
        terms.refresh();
        // Start all reads before waiting for any, so that their waits overlap.
        groups.prepare();
        var moving = reassignments.read();
        var open = transactions.read();
        var rates = lowerRates.read();
        Optional<OperationsState> operations = broker.operations().get().join();
        CompletableFuture.allOf(moving, open, rates).join();
        Overview overview = history.overview();
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeNumberField("at", System.currentTimeMillis());
            json.writeStringField("clusterId", broker.clusterId());
            json.writeNumberField("broker", broker.brokerId());
            zooKeeper(json);
            json.writeStringField("metadata", metadata(overview));
            controller(json, overview.snapshot());
            findings(json);
            writeObstacles(json);
            brokers(json, overview, operations);
            partitions(json, overview, query);
            ReassignmentsJson.write(json, moving.join(), overview.snapshot());
            OperationsJson.write(json, operations, rates.join());
            TransactionsJson.write(json, open.join());
            groups.writeSummary(json);
            terms(json);
            changes(json, history.changes(SHOWN_CHANGES));
            timeline(json);
            json.writeEndObject();
        }
    }

    /**
     * Writes one partition with its changes.
     *
     * @return false, and nothing written, when there is no such partition and none is remembered
     */
    public boolean writePartition(OutputStream out, String topic, int partition) throws IOException {
        MetadataSnapshot now = history.overview().snapshot();
        Optional<PartitionMetadata> state = now.partition(new TopicPartition(topic, partition));
        List<Change> changes = history.changesOf(topic, partition);
        if (state.isEmpty() && changes.isEmpty()) {
            return false;
        }
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeStringField("topic", topic);
            if (state.isPresent()) {
                state(json, state.get(), now.isAlive(state.get().leader()), now.aliveIsr(state.get()));
            } else {
                json.writeNumberField("partition", partition);
            }
            changes(json, changes);
            json.writeEndObject();
        }
        return true;
    }

    private void zooKeeper(JsonGenerator json) throws IOException {
        OptionalLong sinceMs = broker.zooKeeperUnreachableSinceMs().get();
        json.writeObjectFieldStart("zookeeper");
        json.writeBooleanField("reachable", sinceMs.isEmpty());
        JsonFields.number(json, "unreachableSince", sinceMs);
        json.writeEndObject();
    }

    /**
     * Describes how current the metadata is. It is outdated if the active controller sends this node nothing, as with a
     * controller-only node.
     */
    private String metadata(Overview overview) {
        if (!overview.isKnown()) {
            return "unknown";
        }
        boolean isOutdated = terms.all().stream()
                .filter(term -> term.epoch() == broker.controller().epoch())
                .filter(term -> System.currentTimeMillis() - term.sinceMs() > ANNOUNCEMENT_MS)
                .anyMatch(term -> !overview.snapshot().controllerId().equals(OptionalInt.of(term.controller())));
        return isOutdated ? "outdated" : "current";
    }

    private static void partitions(JsonGenerator json, Overview overview, ClusterQuery query) throws IOException {
        Overview.Page page = overview.page(query.filter(), query.troubled(), query.offset(), query.limit());
        boolean isKnown = overview.isKnown();
        json.writeObjectFieldStart("partitions");
        json.writeObjectField("total", isKnown ? overview.snapshot().partitionCount() : null);
        json.writeObjectField("leaderless", isKnown ? overview.leaderless() : null);
        json.writeObjectField("belowMinIsr", isKnown ? orNull(overview.belowMinIsr()) : null);
        json.writeObjectField("underReplicated", isKnown ? overview.underReplicated() : null);
        json.writeObjectField("copying", isKnown ? overview.copying() : null);
        json.writeObjectField("matching", isKnown ? page.matching() : null);
        json.writeNumberField("offset", query.offset());
        json.writeArrayFieldStart("rows");
        for (Overview.Row row : page.rows()) {
            json.writeStartObject();
            row(json, row);
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /**
     * The fields of one partition. Scripts select by {@code condition}, so a partition below min.insync.replicas is
     * still "under-replicated" there.
     */
    static void row(JsonGenerator json, Overview.Row row) throws IOException {
        boolean isBelowMinIsr = row.condition() == Overview.Condition.BELOW_MIN_ISR;
        json.writeStringField("topic", row.topic());
        json.writeStringField(
                "condition", (isBelowMinIsr ? Overview.Condition.UNDER_REPLICATED : row.condition()).text());
        json.writeObjectField("belowMinIsr", row.isUncertain() ? null : isBelowMinIsr);
        json.writeBooleanField("copying", row.condition() == Overview.Condition.COPYING);
        json.writeObjectField("minIsr", orNull(row.minIsr()));
        state(json, row.state(), row.condition() != Overview.Condition.LEADERLESS, row.inSync());
    }

    static Integer orNull(OptionalInt value) {
        return value.isPresent() ? value.getAsInt() : null;
    }

    private void controller(JsonGenerator json, MetadataSnapshot now) throws IOException {
        Optional<Terms.Term> newest = terms.all().stream().findFirst();
        if (now.controllerId().isEmpty()) {
            json.writeNullField("controller");
            return;
        }
        int id = now.controllerId().getAsInt();
        json.writeObjectFieldStart("controller");
        json.writeNumberField("id", id);
        // A new controller announces itself before its znode has been read here.
        Optional<Terms.Term> term = newest.filter(known -> known.controller() == id);
        if (term.isPresent()) {
            json.writeNumberField("epoch", term.get().epoch());
            json.writeNumberField("since", term.get().sinceMs());
        }
        json.writeEndObject();
    }

    private void writeObstacles(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("writeObstacles");
        for (String obstacle : health.get().obstacles()) {
            json.writeString(obstacle);
        }
        json.writeEndArray();
    }

    private void findings(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("findings");
        for (Finding finding : broker.controller().findings()) {
            json.writeStartObject();
            json.writeStringField("code", finding.code());
            json.writeStringField("level", finding.level().name().toLowerCase(Locale.ROOT));
            json.writeStringField("message", finding.message());
            json.writeStringField("key", finding.key().orElse(null));
            ids(json, "nodes", finding.nodes());
            json.writeStringField("remedy", finding.remedy());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void brokers(JsonGenerator json, Overview overview, Optional<OperationsState> operations)
            throws IOException {
        json.writeArrayFieldStart("brokers");
        for (Map.Entry<Integer, Overview.Load> each : overview.brokers().entrySet()) {
            int id = each.getKey();
            json.writeStartObject();
            json.writeNumberField("id", id);
            json.writeBooleanField("live", overview.snapshot().isAlive(id));
            Optional<Node> node = history.lastSeen(id)
                    .flatMap(seen -> seen.node(broker.listener().value()));
            json.writeStringField(
                    "address", node.map(it -> it.host() + ":" + it.port()).orElse(null));
            json.writeStringField("rack", node.map(Node::rack).orElse(null));
            json.writeNumberField("leads", each.getValue().leads());
            json.writeNumberField("preferred", each.getValue().preferred());
            json.writeNumberField("stores", each.getValue().stores());
            json.writeNumberField("offline", each.getValue().offline());
            OperationsJson.writeMarks(json, operations, id);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void state(JsonGenerator json, PartitionMetadata state, boolean isLed, List<Integer> inSync)
            throws IOException {
        json.writeNumberField("partition", state.partition());
        json.writeObjectField("leader", isLed ? state.leader() : null);
        json.writeNumberField("preferredLeader", state.replicas().getFirst());
        json.writeNumberField("leaderEpoch", state.leaderEpoch());
        ids(json, "replicas", state.replicas());
        ids(json, "isr", state.isr());
        ids(json, "inSync", inSync);
    }

    static void ids(JsonGenerator json, String field, List<Integer> ids) throws IOException {
        json.writeArrayFieldStart(field);
        for (int id : ids) {
            json.writeNumber(id);
        }
        json.writeEndArray();
    }

    private void terms(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("terms");
        for (Terms.Term term : terms.all()) {
            json.writeStartObject();
            json.writeNumberField("controller", term.controller());
            json.writeNumberField("epoch", term.epoch());
            json.writeNumberField("since", term.sinceMs());
            json.writeObjectFieldStart("stagesMs");
            for (Map.Entry<String, Long> stage : term.stagesMs().entrySet()) {
                json.writeNumberField(stage.getKey(), stage.getValue());
            }
            json.writeEndObject();
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void changes(JsonGenerator json, List<Change> changes) throws IOException {
        json.writeArrayFieldStart("changes");
        for (Change change : changes) {
            json.writeStartObject();
            json.writeNumberField("at", change.atMs());
            json.writeStringField("topic", change.topic());
            json.writeNumberField("partition", change.partition());
            json.writeStringField("reason", change.reason());
            shortState(json, "before", change.before());
            shortState(json, "after", change.after());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void shortState(JsonGenerator json, String field, Optional<PartitionMetadata> state)
            throws IOException {
        if (state.isEmpty()) {
            json.writeNullField(field);
            return;
        }
        json.writeObjectFieldStart(field);
        json.writeObjectField("leader", state.get().hasLeader() ? state.get().leader() : null);
        ids(json, "isr", state.get().isr());
        json.writeEndObject();
    }

    /** What the page draws: when nodes died, and what was announced then. */
    private void timeline(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("deaths");
        for (NoticedDeath death : broker.controller().deaths()) {
            json.writeStartObject();
            json.writeNumberField("at", death.noticedMs());
            json.writeNumberField("node", death.brokerId());
            json.writeStringField("evidence", death.evidence());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("moments");
        for (Moment moment : history.moments()) {
            json.writeStartObject();
            json.writeNumberField("at", moment.atMs());
            if (moment.controller().isPresent()) {
                json.writeNumberField("controller", moment.controller().getAsInt());
            } else {
                json.writeNullField("controller");
            }
            ids(json, "live", moment.live());
            json.writeNumberField("leaderless", moment.leaderless());
            json.writeNumberField("underReplicated", moment.underReplicated());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    @Override
    public void close() {
        gauges.close();
        history.close();
    }
}
