package io.regent.broker.network.usage;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one client has done on one broker. Times are by the broker's clock. Immutable.
 *
 * @param connections how many are open now
 * @param bytesIn the size of all its requests
 * @param bytesOut the size of all responses to it
 * @param acks the values in its Produce requests, ascending; -1 stands for {@code all}
 * @param topicsDropped whether it has used more topics than the broker had room for
 * @param outdated its request versions that Kafka 4 lacks, such as {@code Produce v1}
 */
public record ClientUsage(
        ClientIdentity identity,
        int connections,
        long lastUseMs,
        long bytesIn,
        long bytesOut,
        List<Integer> acks,
        List<TopicUse> written,
        List<TopicUse> read,
        boolean topicsDropped,
        List<String> outdated) {

    public record TopicUse(String topic, long lastUseMs) {}

    public ClientUsage {
        acks = List.copyOf(acks);
        written = List.copyOf(written);
        read = List.copyOf(read);
        outdated = List.copyOf(outdated);
    }

    /** Returns the topics that it has written or read. */
    public Stream<String> topics() {
        return Stream.concat(written.stream(), read.stream())
                .map(TopicUse::topic)
                .distinct();
    }

    ClientUsage withTopics(Predicate<String> shown) {
        return new ClientUsage(
                identity,
                connections,
                lastUseMs,
                bytesIn,
                bytesOut,
                acks,
                written.stream().filter(use -> shown.test(use.topic())).toList(),
                read.stream().filter(use -> shown.test(use.topic())).toList(),
                topicsDropped,
                outdated);
    }
}
