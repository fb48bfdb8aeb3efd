package io.regent.broker.api.group;

import io.regent.broker.metadata.MetadataCache;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.protocol.Errors;

/**
 * Selects the partitions for which one request may commit or delete offsets: those that exist, in topics that the
 * sender may read.
 *
 * @param readable whether the sender may read a topic
 */
public record OffsetPartitionFilter(MetadataCache metadata, Predicate<String> readable, Refusals refusals) {
    /** Receives the error of each partition that is not accepted. */
    public interface Refusals {
        void add(String topic, int partition, Errors error);
    }

    public <P> List<P> accepted(String topic, List<P> partitions, ToIntFunction<P> indexOf) {
        List<P> accepted = new ArrayList<>();
        for (P partition : partitions) {
            int index = indexOf.applyAsInt(partition);
            Errors error =
                    readable.test(topic) ? metadata.coordinatorError(topic, index) : Errors.TOPIC_AUTHORIZATION_FAILED;
            if (error == Errors.NONE) {
                accepted.add(partition);
            } else {
                refusals.add(topic, index, error);
            }
        }
        return accepted;
    }
}
