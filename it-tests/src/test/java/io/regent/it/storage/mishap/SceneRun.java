package io.regent.it.storage.mishap;

import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.DiscardCommands;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.ReadErrors;
import io.regent.it.storage.mishap.Outcome.Fact;
import io.regent.it.storage.mishap.Step.Moment;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.core.ConditionTimeoutException;

/** Plays one {@link Scene} with its rows on one product. One thread. */
final class SceneRun {
    private static final List<Integer> LEADER = List.of(1);
    private static final List<Integer> FOLLOWER = List.of(2);

    /** A follower has this long to recover before it must lead. */
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(40);

    /** A scan of all topics takes a fraction of this time. */
    private static final Duration SCAN_TIME = Duration.ofSeconds(3);

    /** Read errors last long enough for each reader to meet them several times. */
    private static final Duration ERROR_TIME = Duration.ofSeconds(10);

    private final Scene scene;
    private final Product product;
    private final SceneCluster cluster;
    private final ReadErrors readErrors;
    private final List<RowTopic> topics;

    SceneRun(List<Row> rows, Product product, SceneCluster cluster, ReadErrors readErrors, Path attic) {
        this.scene = rows.getFirst().scene();
        this.product = product;
        this.cluster = cluster;
        this.readErrors = readErrors;
        this.topics = rows.stream()
                .map(row -> new RowTopic(row, cluster.nodes().local().files(), attic))
                .toList();
    }

    /** Fills the topics, and carries out the steps with the scene's stops and starts. */
    void causeMishaps() throws Exception {
        try (Admin admin = cluster.nodes().admin()) {
            new Filling(cluster.nodes(), admin, topics).run();
        }
        if (hasStepsAt(Moment.WHILE_RUNNING)) {
            apply(Moment.WHILE_RUNNING);
            scan();
        }
        switch (scene) {
            case NONE_STOPS, CONSUMERS_READ, CONSUMERS_READ_WITH_TLS -> apply(Moment.USUAL);
            case SCAN_READS -> {
                apply(Moment.USUAL);
                scan();
                readErrors.end();
            }
            case FOLLOWER_STOPS, FOLLOWER_STOPS_UNDER_QUOTA -> restart(FOLLOWER, FOLLOWER);
            case ONLY_BROKER_STOPS, ALL_STOP -> {
                restart(cluster.brokers(), cluster.brokers());
                scan();
            }
            case FOLLOWER_STAYS_AWAY -> restart(cluster.brokers(), LEADER);
            default -> restart(cluster.brokers(), cluster.brokers());
        }
    }

    private void restart(List<Integer> stopping, List<Integer> starting) throws IOException {
        if (hasStepsAt(Moment.AT_EARLIER_STOP)) {
            cluster.stop(stopping.reversed());
            apply(Moment.AT_EARLIER_STOP);
            cluster.start(stopping);
            allowRecovery(SCAN_TIME);
        }
        cluster.stop(stopping.reversed());
        apply(Moment.USUAL);
        if (scene == Scene.FOLLOWER_GETS_NEW_DISK) {
            Path disk = cluster.nodes().local().files().logDir(NodeName.broker(FOLLOWER.getFirst()), 1);
            Utils.delete(disk.toFile());
        }
        cluster.start(starting);
    }

    /** Lets the clients work, and returns what became of each row. This mostly waits. */
    Map<Row, Outcome> observe(Consumers consumers) throws Exception {
        if (scene == Scene.FOLLOWER_STOPS || scene == Scene.FOLLOWER_STOPS_UNDER_QUOTA) {
            allowRecovery(RECOVERY_TIME);
            cluster.stop(cluster.brokers().reversed().stream()
                    .filter(broker -> !FOLLOWER.contains(broker))
                    .toList());
        }
        Map<Row, Outcome> outcomes = runClients(consumers);
        List<RowTopic> waiting = topics.stream()
                .filter(topic -> !outcomes.get(topic.row()).reachedEnd())
                .toList();
        if (product == Product.THIS_BUILD && !waiting.isEmpty()) {
            try {
                DiscardCommands.runPrinted(cluster.nodes().bootstrap());
            } catch (ConditionTimeoutException stillWaiting) {
                // The outcomes show which rows these are.
            }
            try (Observation observation = new Observation(cluster, product, consumers, waiting)) {
                observation
                        .finishedRows()
                        .forEach(row -> outcomes.put(row, outcomes.get(row).with(Fact.UNBLOCKED)));
            }
        }
        return outcomes;
    }

    private Map<Row, Outcome> runClients(Consumers consumers) throws Exception {
        Stopwatch watch = Stopwatch.createStarted();
        try (Observation observation = new Observation(cluster, product, consumers, topics)) {
            if (hasReadErrors(topics.stream().map(RowTopic::row).toList())) {
                Thread.sleep(ERROR_TIME);
                readErrors.end();
            }
            observation.awaitClients();
            // A replica may still delete or repair records after the consumers have finished.
            allowRecovery(Reception.TIMEOUT.minus(watch.elapsed()));
            return observation.outcomes();
        }
    }

    static boolean hasReadErrors(List<Row> rows) {
        return rows.stream().flatMap(row -> row.steps().stream()).anyMatch(step -> step.edit() == Edit.FAIL_READS);
    }

    private boolean hasStepsAt(Moment moment) {
        return topics.stream().flatMap(topic -> topic.row().steps().stream()).anyMatch(step -> step.moment() == moment);
    }

    private void apply(Moment moment) throws IOException {
        for (RowTopic topic : topics) {
            for (Step step : topic.row().steps()) {
                if (step.moment() == moment) {
                    for (int broker : step.replicas().among(topic.brokers())) {
                        topic.on(broker).apply(step.edit(), step.segments(), readErrors);
                    }
                }
            }
        }
    }

    /** Runs the background scan for {@link #SCAN_TIME}, if the product has one and no broker has ended. */
    private void scan() throws Exception {
        if (product.noticesDamage() && cluster.brokers().stream().allMatch(cluster::isRunning)) {
            setScanRate("100000000");
            Thread.sleep(SCAN_TIME);
            setScanRate("0");
        }
    }

    private void setScanRate(String rate) throws Exception {
        ItCluster nodes = cluster.nodes();
        var change = new AlterConfigOp(new ConfigEntry(SceneCluster.SCAN_RATE, rate), AlterConfigOp.OpType.SET);
        try (Admin admin = nodes.admin()) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                    .all()
                    .get();
        }
        for (int broker : cluster.brokers()) {
            nodes.awaitConfig(
                    ConfigResource.Type.BROKER,
                    Integer.toString(broker),
                    config -> rate.equals(config.get(SceneCluster.SCAN_RATE).value()));
        }
    }

    /** Waits until all running replicas have recovered, or this time has passed. */
    private void allowRecovery(Duration time) {
        Duration interval = Duration.ofSeconds(1);
        if (time.compareTo(interval) <= 0) {
            return;
        }
        try (ZooKeeperView view = cluster.nodes().zooKeeper()) {
            await().atMost(time).pollInterval(interval).pollInSameThread().until(() -> hasRecovered(view));
        } catch (ConditionTimeoutException incomplete) {
            // Many rows can never recover, and their outcomes show that.
        }
    }

    private boolean hasRecovered(ZooKeeperView view) throws IOException {
        for (RowTopic topic : topics) {
            TopicPartition partition = topic.edited();
            var isr = view.stateOf(partition.topic(), partition.partition()).isr();
            for (int broker : topic.brokers()) {
                if (cluster.isRunning(broker)
                        && (!isr.contains(broker) || (product.noticesDamage() && !topic.isWholeOn(broker)))) {
                    return false;
                }
            }
        }
        return true;
    }
}
