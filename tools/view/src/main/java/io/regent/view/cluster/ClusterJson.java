package io.regent.view.cluster;

import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.regent.admin.health.Change;
import io.regent.admin.health.Condition;
import io.regent.admin.health.HealthCriteria;
import io.regent.admin.health.HealthReports;
import io.regent.admin.health.IncidentLanes;
import io.regent.admin.health.IncidentText;
import io.regent.admin.health.Overview;
import io.regent.admin.health.SessionExpiry;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.reading.ClusterReadings;
import io.regent.admin.reading.Latest;
import io.regent.admin.reading.NodeReport;
import io.regent.admin.reading.Reading;
import io.regent.admin.reading.Software;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.cluster.insight.OperationsState;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.common.HealthFinding;
import io.regent.common.RegentVersion;
import io.regent.controller.status.NoticedDeath;
import io.regent.metadata.Finding;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.IncidentLog;
import io.regent.zk.client.EnsembleServer;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Writes the cluster as JSON. docs/reference/json.md explains the less obvious fields. Fields are added, and never
 * changed or removed.
 *
 * <p>Any thread. Times are in milliseconds since 1970.
 */
public final class ClusterJson implements AutoCloseable {
    private static final int SHOWN_CHANGES = 50;
    private static final int SHOWN_USER_CHANGES = 10;
    private static final int SHOWN_INCIDENTS = 10;

    /** A new controller reaches all brokers within this time, even in a large cluster. */
    private static final long ANNOUNCEMENT_MS = 10_000;

    /** The search for obstacles looks at each partition, and the page polls four times as often. */
    private static final Duration OBSTACLES_VALID = Duration.ofSeconds(1);

    private final BrokerInsight broker;
    private final Supplier<HealthReport> health;
    private final Reading<Map<Integer, NodeReport>> healthOfOthers;
    private final ClusterHistory history;
    private final Terms terms;
    private final ClusterGauges gauges;
    private final ReassignmentsJson reassignments;
    private final TransactionsJson transactions;
    private final Latest<List<ForeignRate>> lowerRates;
    private final Latest<List<Document>> incidents;
    private final TopicsJson topics;
    private final GroupsJson groups;

    public ClusterJson(BrokerInsight broker, ClusterReadings readings) {
        this.broker = broker;
        this.health = Suppliers.memoizeWithExpiration(broker.health()::get, OBSTACLES_VALID);
        this.healthOfOthers = readings.health();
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
        this.incidents = new Latest<>(() -> broker.controller().incidents().thenApply(ClusterJson::incidents));
        this.topics = new TopicsJson(broker, readings, history::overview);
        this.groups = new GroupsJson(readings.groups());
        broker.metadata().addListener(history);
        broker.metadata().addListener((now, deleted) -> terms.refresh());
        broker.controller().onPeersChanged(history::suspectsChanged);
        history.start();
    }

    public TopicsJson topics() {
        return topics;
    }

    public GroupsJson groups() {
        return groups;
    }

    /** Returns the cluster as the controller has announced it, unless this node's metadata is unknown or outdated. */
    public Optional<Overview> currentOverview() {
        terms.refresh();
        return Optional.of(history.overview())
                .filter(overview -> metadata(overview).equals("current"));
    }

    /** Writes the cluster, with the partitions that are wanted. */
    public void write(OutputStream out, ClusterQuery query) throws IOException {
        terms.refresh();
        // Start all reads before waiting for any, so that their waits overlap.
        groups.prepare();
        healthOfOthers.refresh();
        var moving = reassignments.read();
        var open = transactions.read();
        var rates = lowerRates.read();
        var recorded = incidents.read();
        Optional<OperationsState> operations = broker.operations().get().join();
        CompletableFuture.allOf(moving, open, rates, recorded).join();
        Overview overview = history.overview();
        MetadataSnapshot now = overview.snapshot();
        Map<Integer, NodeReport> reports = new LinkedHashMap<>();
        reports.put(
                broker.brokerId(),
                new NodeReport(health.get().unrestricted(), Software.regent(RegentVersion.current())));
        healthOfOthers.get().ifPresent(sample -> reports.putAll(sample.value()));
        var brokers = Maps.transformEntries(
                overview.brokers(),
                (id, load) -> broker(id, load, now, Optional.ofNullable(reports.get(id)))
                        .with(OperationsJson.marks(operations, id)));
        Document.of("at", System.currentTimeMillis())
                .with("clusterId", broker.clusterId())
                .with("broker", broker.brokerId())
                .with("zookeeper", zooKeeper())
                .with("metadata", metadata(overview))
                .with(
                        "controller",
                        now.controllerId().isPresent()
                                ? controller(now.controllerId().getAsInt())
                                : null)
                .with("findings", Lists.transform(broker.controller().findings(), ClusterJson::finding))
                .with("writeObstacles", HealthFinding.sentences(health.get().obstacles()))
                .with(
                        "health",
                        health(HealthReports.of(reports.values().stream()
                                .map(NodeReport::health)
                                .toList())))
                .with("brokers", brokers.values())
                .with("partitions", partitions(overview, query))
                .with("reassignments", RouteFields.objects(moving.join(), move -> ReassignmentsJson.of(move, now)))
                .with(OperationsJson.of(operations, rates.join()))
                .with("transactions", open.join().map(TransactionsJson::of))
                .with("groups", groups.summary())
                .with("incidents", recorded.join())
                .with("terms", Lists.transform(terms.all(), ClusterJson::term))
                .with("changes", Lists.transform(history.changes(SHOWN_CHANGES), ClusterJson::change))
                .with(foldedChanges(history.changes(ClusterHistory.KEPT_CHANGES)))
                .with("deaths", Lists.transform(broker.controller().deaths(), ClusterJson::death))
                .with("moments", Lists.transform(history.moments(), ClusterJson::moment))
                .writeTo(out);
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
        Document.of("topic", topic)
                .with(state.map(found -> state(found, now.isAlive(found.leader()), now.aliveIsr(found)))
                        .orElse(Document.of("partition", partition)))
                .with("changes", Lists.transform(changes, ClusterJson::change))
                .writeTo(out);
        return true;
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

    /** Describes ZooKeeper from what the node knows already, without a read. */
    private Document zooKeeper() {
        OptionalLong cutOffMs = broker.zooKeeperUnreachableSinceMs().get();
        int epoch = broker.controller().epoch();
        return Document.of("reachable", cutOffMs.isEmpty())
                .with("unreachableSince", cutOffMs)
                .with("servers", Lists.transform(broker.zooKeeperServers().get(), ClusterJson::server))
                .with("controllerId", broker.controller().holder())
                .with("controllerEpoch", epoch == 0 ? null : epoch)
                .with("brokerIds", broker.controller().registered());
    }

    private static Document server(EnsembleServer server) {
        return Document.of("address", server.address()).with("state", JsonValues.word(server.state()));
    }

    private static Document health(HealthReports reports) {
        List<HealthFinding> problems = Stream.of(reports.stalls(), reports.independentObstacles(), reports.problems())
                .flatMap(List::stream)
                .toList();
        List<HealthFinding> warnings = reports.warnings();
        return Document.of("problems", HealthFinding.sentences(problems))
                .with("warnings", HealthFinding.sentences(warnings))
                .with("findings", HealthReports.documents(problems, warnings));
    }

    private static Document partitions(Overview overview, ClusterQuery query) {
        Overview.Page page = overview.page(query.filter(), query.troubled(), query.offset(), query.limit());
        boolean isKnown = overview.isKnown();

        return Document.of("total", isKnown ? overview.snapshot().partitionCount() : null)
                .with("leaderless", isKnown ? overview.leaderless() : null)
                .with("belowMinIsr", isKnown ? overview.belowMinIsr() : null)
                .with("underReplicated", isKnown ? overview.underReplicated() : null)
                .with("copying", isKnown ? overview.copying() : null)
                .with("matching", isKnown ? page.matching() : null)
                .with("offset", query.offset())
                .with("rows", Lists.transform(page.rows(), ClusterJson::row));
    }

    /**
     * The fields of one partition. Scripts select by {@code condition}, so a partition below min.insync.replicas is
     * still "under-replicated" there.
     */
    static Document row(Overview.Row row) {
        boolean isBelowMinIsr = row.condition() == Condition.BELOW_MIN_ISR;
        return Document.of("topic", row.topic())
                .with("condition", (isBelowMinIsr ? Condition.UNDER_REPLICATED : row.condition()).text())
                .with("belowMinIsr", row.isUncertain() ? null : isBelowMinIsr)
                .with("copying", row.condition() == Condition.COPYING)
                .with("minIsr", row.minIsr())
                .with(state(row.state(), row.condition() != Condition.LEADERLESS, row.inSync()));
    }

    private Document controller(int id) {
        // A new controller announces itself before its znode has been read here.
        return terms.all().stream()
                .findFirst()
                .filter(term -> term.controller() == id)
                .map(term -> Document.of("id", id).with("epoch", term.epoch()).with("since", term.sinceMs()))
                .orElse(Document.of("id", id));
    }

    private static Document finding(Finding finding) {
        return Document.of("code", finding.code())
                .with("level", finding.level())
                .with("message", finding.message())
                .with("key", finding.key())
                .with("nodes", finding.nodes())
                .with("remedy", finding.remedy());
    }

    private Document broker(int id, Overview.Load load, MetadataSnapshot now, Optional<NodeReport> report) {
        Optional<Node> node =
                history.lastSeen(id).flatMap(seen -> seen.node(broker.listener().value()));
        return Document.of("id", id)
                .with("live", now.isAlive(id))
                .with("address", node.map(it -> it.host() + ":" + it.port()))
                .with("rack", node.map(Node::rack))
                .with("leads", load.leads())
                .with("preferred", load.preferred())
                .with("stores", load.stores())
                .with("offline", load.offline())
                .with(Software.fields(report.map(NodeReport::software)))
                .with("page", report.flatMap(found -> found.health().page()));
    }

    private static Document state(PartitionMetadata state, boolean isLed, List<Integer> inSync) {
        return Document.of("partition", state.partition())
                .with("leader", isLed ? state.leader() : null)
                .with("preferredLeader", state.replicas().getFirst())
                .with("leaderEpoch", state.leaderEpoch())
                .with("replicas", state.replicas())
                .with("isr", state.isr())
                .with("inSync", inSync);
    }

    private static Document term(Terms.Term term) {
        return Document.of("controller", term.controller())
                .with("epoch", term.epoch())
                .with("since", term.sinceMs())
                .with("stagesMs", term.stagesMs());
    }

    private static Document change(Change change) {
        return Document.of("at", change.atMs())
                .with("topic", change.topic())
                .with("partition", change.partition())
                .with("reason", change.reason())
                .with("before", change.before().map(ClusterJson::shortState))
                .with("after", change.after().map(ClusterJson::shortState));
    }

    /** Lists the changes of users' topics, and only counts those of internal topics, which would crowd them out. */
    private static Document foldedChanges(List<Change> newestFirst) {
        Map<Boolean, List<Change>> byInternal =
                newestFirst.stream().collect(Collectors.partitioningBy(change -> Topic.isInternal(change.topic())));
        List<Change> internal = byInternal.get(true);
        return Document.of(
                        "userChanges",
                        byInternal.get(false).stream()
                                .limit(SHOWN_USER_CHANGES)
                                .map(ClusterJson::change)
                                .toList())
                .with(
                        "internalChanges",
                        internal.stream()
                                .findFirst()
                                .map(last -> Document.of("count", internal.size())
                                        .with("since", internal.getLast().atMs())
                                        .with("at", last.atMs())
                                        .with("reason", last.reason())));
    }

    private static Document shortState(PartitionMetadata state) {
        return Document.of("leader", state.hasLeader() ? state.leader() : null).with("isr", state.isr());
    }

    /** Adds the fields from which the live page draws an incident, such as {@code facts} and {@code lanes}. */
    private static List<Document> incidents(IncidentLog log) {
        long nowMs = System.currentTimeMillis();
        return log.incidents().reversed().stream()
                .limit(SHOWN_INCIDENTS)
                .map(incident -> IncidentText.document(incident, nowMs)
                        .with("facts", IncidentText.facts(incident, nowMs))
                        .with("sessionExpiry", SessionExpiry.of(incident, nowMs).map(ClusterJson::expiry))
                        .with(
                                "withoutLeader",
                                Lists.transform(IncidentLanes.withoutLeader(incident), JsonValues::fields))
                        .with(
                                "withoutZooKeeper",
                                Lists.transform(IncidentLanes.withoutZooKeeper(incident), JsonValues::fields))
                        .with(
                                "lanes",
                                IncidentLanes.of(incident).entrySet().stream()
                                        .map(lane -> Document.of("node", lane.getKey())
                                                .with(
                                                        "spans",
                                                        lane.getValue().stream()
                                                                .map(JsonValues::fields)
                                                                .toList()))
                                        .toList()))
                .toList();
    }

    private static Document expiry(SessionExpiry expiry) {
        return Document.of("afterMs", expiry.afterMs()).with("text", expiry.text());
    }

    private static Document death(NoticedDeath death) {
        return Document.of("at", death.noticedMs())
                .with("node", death.brokerId())
                .with("evidence", death.evidence());
    }

    private static Document moment(Moment moment) {
        return Document.of("at", moment.atMs())
                .with("controller", moment.controller())
                .with("live", moment.live())
                .with("leaderless", moment.leaderless())
                .with("underReplicated", moment.underReplicated());
    }

    @Override
    public void close() {
        gauges.close();
        history.close();
    }
}
