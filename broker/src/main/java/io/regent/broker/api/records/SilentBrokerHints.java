package io.regent.broker.api.records;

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
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes consumers refresh their metadata after a leader has failed without closing its connections. They would
 * otherwise wait for that broker until their requests time out. Any thread may call it.
 *
 * <p>A {@link Loss} begins when a broker that leads replicated partitions leaves the metadata, unless this node has
 * just seen its connections close. It ends when that broker returns, or after {@link #MAX_AGE_NS}. Meanwhile, each
 * consumer's connection that is older than the loss gets at most one hint, which is a retriable error for one
 * partition.
 *
 * <p>Only Java's consumer and librdkafka get a hint. Sarama would suspend the refused partition until a metadata
 * request succeeds, which it may send to the lost broker. KafkaJS would discard the whole response.
 */
public final class SilentBrokerHints implements AutoCloseable {
    /** By default, clients refresh their metadata this often without a hint. */
    private static final long MAX_AGE_NS = TimeUnit.MINUTES.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger(SilentBrokerHints.class);

    /**
     * @param topics the topics in which the lost brokers led a partition
     * @param handled the ids of the connections that have had their turn. Bounded by those that were open at the loss
     */
    private record Loss(Set<Integer> brokers, Set<String> topics, long sinceNs, Set<String> handled) {}

    private final int brokerId;
    private final IntPredicate hasClosedConnections;
    private final Time time;
    private final MetricGroup metrics = new MetricGroup("kafka.server", "SilentBrokerHints");
    private final Meter hints = metrics.meter("HintsPerSec", "hints", Map.of());

    private MetadataSnapshot previous = MetadataSnapshot.EMPTY;
    private volatile Optional<Loss> loss = Optional.empty();

    /** @param hasClosedConnections whether a broker's connections have just closed, which its clients see as well */
    public SilentBrokerHints(int brokerId, IntPredicate hasClosedConnections, Time time) {
        this.brokerId = brokerId;
        this.hasClosedConnections = hasClosedConnections;
        this.time = time;
    }

    /** Takes each version of the metadata in turn. Without these calls, no client gets a hint. */
    public synchronized void onUpdate(MetadataSnapshot now) {
        MetadataSnapshot before = previous;
        previous = now;
        Set<Integer> silent = before.aliveBrokers().stream()
                .map(BrokerMetadata::id)
                .filter(id -> id != brokerId && !now.isAlive(id) && !hasClosedConnections.test(id))
                .collect(Collectors.toSet());
        Set<String> topics = silent.isEmpty() ? Set.of() : topicsThatCanLeave(silent, before);
        if (topics.isEmpty()) {
            loss = loss.filter(known -> !known.brokers.stream().allMatch(now::isAlive));
        } else {
            LOG.info("Brokers {} may have left connections open. Asking consumers to refresh their metadata.", silent);
            loss = Optional.of(new Loss(silent, topics, time.nanoseconds(), ConcurrentHashMap.newKeySet()));
        }
    }

    /** A broker that stops as planned has handed over all partitions that another replica can lead. */
    private static Set<String> topicsThatCanLeave(Set<Integer> leaders, MetadataSnapshot metadata) {
        return metadata.topics().stream()
                .filter(topic -> topic.partitions()
                        .anyMatch(partition -> leaders.contains(partition.leader())
                                && partition.isr().size() > 1))
                .map(TopicMetadata::name)
                .collect(Collectors.toSet());
    }

    /** Puts the hint into the next response, if the client is due one. The caller holds the set's monitor. */
    void offer(Request fetch, FetchParams params, FetchSet partitions) {
        loss.filter(known -> time.nanoseconds() - known.sinceNs < MAX_AGE_NS)
                .filter(known -> fetch.connectedNs() - known.sinceNs < 0 && profits(fetch))
                .ifPresent(known -> {
                    if (known.handled.add(fetch.context().connectionId)
                            && partitions.refuseOnce(params, known.topics)) {
                        hints.mark();
                    }
                });
    }

    private static boolean profits(Request fetch) {
        String software = fetch.context().clientInformation.softwareName();
        return software.equals("apache-kafka-java")
                || software.contains("rdkafka")
                || software.startsWith("confluent-kafka-");
    }

    @Override
    public void close() {
        metrics.close();
    }
}
