package io.regent.broker.api.records;

import com.google.common.base.Splitter;
import com.yammer.metrics.core.Meter;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.metrics.MetricGroup;
import io.regent.broker.network.Request;
import io.regent.broker.replica.serving.FetchSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes consumers refresh their metadata after a leader has failed without closing its connections. They would
 * otherwise wait for that broker until their requests time out. Any thread may call it.
 *
 * <p>A {@link Loss} begins when a broker that leads replicated partitions leaves the metadata, unless this node has
 * just seen its connections close. A suspected broker stays in the metadata while it leads anything, such as an only
 * replica, so a loss also begins when its other partitions get new leaders. The loss ends when that broker returns, or
 * after {@link #MAX_AGE_NS}. Meanwhile, each consumer's connection that is older than the loss gets at most one hint,
 * which is a retriable error for one partition.
 *
 * <p>Only Java's consumer and librdkafka from 1.5 on get a hint. Version 1.4 would report the error to the application.
 * Sarama would suspend the refused partition until a metadata request succeeds, which it may send to the lost broker.
 * KafkaJS would discard the whole response.
 */
public final class SilentBrokerHints implements AutoCloseable {
    /** By default, clients refresh their metadata this often without a hint. */
    private static final long MAX_AGE_NS = TimeUnit.MINUTES.toNanos(5);

    /** A large failover comes in several updates, and a refresh between them would miss the later leaders. */
    static final long SETTLE_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(SilentBrokerHints.class);

    /**
     * @param topics the topics in which the lost brokers led a partition
     * @param handled the ids of the connections that have had their turn. Bounded by those that were open at the loss
     */
    private record Loss(Set<Integer> brokers, Set<String> topics, long sinceNs, long delayNs, Set<String> handled) {
        boolean isDue(long nowNs) {
            return nowNs - sinceNs >= delayNs && nowNs - sinceNs < MAX_AGE_NS;
        }
    }

    private final int brokerId;
    private final IntPredicate hasClosedConnections;
    private final IntPredicate isSuspected;
    private final Time time;
    private final MetricGroup metrics = new MetricGroup("kafka.server", "SilentBrokerHints");
    private final Meter hints = metrics.meter("HintsPerSec", "hints", Map.of());

    private MetadataSnapshot previous = MetadataSnapshot.EMPTY;
    private volatile Optional<Loss> loss = Optional.empty();

    /**
     * @param hasClosedConnections whether a broker's connections have just closed, which its clients see as well
     * @param isSuspected whether this node suspects a broker
     */
    public SilentBrokerHints(int brokerId, IntPredicate hasClosedConnections, IntPredicate isSuspected, Time time) {
        this.isSuspected = isSuspected;
        this.brokerId = brokerId;
        this.hasClosedConnections = hasClosedConnections;
        this.time = time;
    }

    /** Takes each version of the metadata in turn. Without these calls, no client gets a hint. */
    public synchronized void onUpdate(MetadataSnapshot now) {
        MetadataSnapshot before = previous;
        previous = now;
        IntPredicate isLost = id -> !now.isAlive(id) || isSuspected.test(id);
        Set<Integer> silent = before.aliveBrokers().stream()
                .map(BrokerMetadata::id)
                .filter(id -> id != brokerId && isLost.test(id) && !hasClosedConnections.test(id))
                .collect(Collectors.toSet());
        Set<String> topics = silent.isEmpty() ? Set.of() : topicsThatLeave(silent, before, now);
        if (topics.isEmpty()) {
            loss = loss.filter(known -> known.brokers.stream().anyMatch(isLost::test));
        } else {
            LOG.info("Brokers {} may have left connections open. Asking consumers to refresh their metadata.", silent);
            long delayNs = silent.stream().anyMatch(now::isAlive) ? TimeUnit.MILLISECONDS.toNanos(SETTLE_MS) : 0;
            loss = Optional.of(new Loss(silent, topics, time.nanoseconds(), delayNs, ConcurrentHashMap.newKeySet()));
        }
    }

    /** A broker that stops as planned has handed over all partitions that another replica can lead. */
    private static Set<String> topicsThatLeave(Set<Integer> leaders, MetadataSnapshot before, MetadataSnapshot now) {
        return before.topics().stream()
                .filter(topic -> topic.partitions()
                        .filter(was ->
                                leaders.contains(was.leader()) && was.isr().size() > 1)
                        .anyMatch(was -> !now.isAlive(was.leader())
                                || now.partition(new TopicPartition(topic.name(), was.partition()))
                                        .filter(is -> is.leader() != was.leader())
                                        .isPresent()))
                .map(TopicMetadata::name)
                .collect(Collectors.toSet());
    }

    /** Puts the hint into the next response, if the client is due one. The caller holds the set's monitor. */
    void offer(Request fetch, FetchParams params, FetchSet partitions) {
        loss.filter(known -> known.isDue(time.nanoseconds()) && fetch.connectedNs() - known.sinceNs < 0)
                .ifPresent(known -> {
                    if (known.handled.add(fetch.context().connectionId)
                            && profits(fetch.context().clientInformation)
                            && partitions.refuseOnce(params, known.topics)) {
                        hints.mark();
                    }
                });
    }

    private static boolean profits(ClientInformation client) {
        String name = client.softwareName();
        // A binding may put its own version first, as in 2.3.0-rdkafka-2.3.0.
        String library =
                Splitter.on("rdkafka-").splitToList(client.softwareVersion()).getLast();
        return name.equals("apache-kafka-java")
                || ((name.contains("rdkafka") || name.startsWith("confluent-kafka-")) && !library.startsWith("1.4."));
    }

    @Override
    public void close() {
        metrics.close();
    }
}
