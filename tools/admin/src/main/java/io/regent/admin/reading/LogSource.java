package io.regent.admin.reading;

import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the sizes and offsets of all logs, with three requests to each live broker, and follows each topic's traffic.
 */
final class LogSource implements Reading.Source<Logs> {
    private final Supplier<Optional<VisibleMetadata>> layouts;
    private final BrokerCalls brokers;
    private final LongSupplier clockMs;

    /** By name, as of the last reading. */
    private volatile Map<String, TopicRates> rates = Map.of();

    /** @param clockMs a monotonic clock, with any origin */
    LogSource(Supplier<Optional<VisibleMetadata>> layouts, BrokerCalls brokers, LongSupplier clockMs) {
        this.layouts = layouts;
        this.brokers = brokers;
        this.clockMs = clockMs;
    }

    @Override
    public Optional<Logs> read() throws InterruptedException {
        Optional<VisibleMetadata> layout = layouts.get();
        return layout.isEmpty() ? Optional.empty() : Optional.of(read(layout.get()));
    }

    private Logs read(VisibleMetadata layout) throws InterruptedException {
        MetadataSnapshot now = layout.snapshot();
        long atMs = clockMs.getAsLong();
        Set<String> problems = new LinkedHashSet<>(layout.problems());
        Map<Integer, BrokerLogs> answers = ask(now, problems);
        Map<Integer, List<LogDir.Summary>> disks = new HashMap<>();
        answers.forEach((broker, answer) -> {
            problems.addAll(answer.problems(broker));
            answer.disks()
                    .ifPresent(found -> disks.put(
                            broker,
                            found.directories().stream().map(LogDir::summary).toList()));
        });
        Map<String, Logs.OfTopic> topics = new HashMap<>();
        Map<String, TopicRates> nextRates = new HashMap<>();
        for (TopicMetadata topic : now.topics()) {
            Map<Integer, Logs.OfPartition> partitions = leaderLogs(topic, answers);
            TopicRates rate =
                    rates.getOrDefault(topic.name(), TopicRates.NONE).next(topic, now::isAlive, partitions, atMs);
            nextRates.put(topic.name(), rate);
            topics.put(
                    topic.name(),
                    new Logs.OfTopic(
                            topic.id(),
                            OptionalLongs.sum(partitions.values(), Logs.OfPartition::bytes),
                            bytesOnDisk(topic, answers),
                            OptionalLongs.sum(partitions.values(), Logs.OfPartition::records),
                            rate.recordsPerSecond(),
                            rate.bytesPerSecond(),
                            partitions));
        }
        rates = nextRates;
        return new Logs(topics, disks, List.copyOf(problems));
    }

    private Map<Integer, BrokerLogs> ask(MetadataSnapshot now, Set<String> problems) throws InterruptedException {
        Map<Integer, List<TopicPartition>> led =
                LeaderOffsets.byLeader(now, now.topics().stream().flatMap(TopicMetadata::partitionIds));
        Set<Integer> storing = new TreeSet<>();
        now.topics().forEach(topic -> topic.partitions().forEach(state -> storing.addAll(state.replicas())));
        storing.stream()
                .filter(broker -> !now.isAlive(broker))
                .forEach(broker -> problems.add("Broker " + broker + " did not report its logs: it is not live"));
        Question<BrokerLogs> question = new Question<>(
                "logs",
                now.partitionCount(),
                broker -> BrokerLogs.read(broker, led.getOrDefault(broker.node().id(), List.of())));
        return brokers.ask(
                question,
                now,
                now.aliveBrokers().stream().map(BrokerMetadata::id).toList(),
                problems);
    }

    private static Map<Integer, Logs.OfPartition> leaderLogs(TopicMetadata topic, Map<Integer, BrokerLogs> answers) {
        return topic.partitions()
                .collect(Collectors.toMap(
                        PartitionMetadata::partition,
                        state -> answers.containsKey(state.leader())
                                ? answers.get(state.leader())
                                        .asLeader(new TopicPartition(topic.name(), state.partition()))
                                : Logs.OfPartition.NOT_KNOWN));
    }

    private static OptionalLong bytesOnDisk(TopicMetadata topic, Map<Integer, BrokerLogs> answers) {
        return OptionalLongs.sum(topic.partitions().toList(), state -> {
            TopicPartition partition = new TopicPartition(topic.name(), state.partition());
            return OptionalLongs.sum(
                    state.replicas(),
                    broker -> answers.containsKey(broker) ? answers.get(broker).size(partition) : OptionalLong.empty());
        });
    }

    @Override
    public void release() {
        rates = Map.of();
        brokers.release();
    }
}
