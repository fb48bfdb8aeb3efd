package io.regent.admin.logdirs;

import org.apache.kafka.common.TopicPartition;

/** The move of a replica to a log directory of its broker. A move to its own directory cancels a running one. */
public record DiskMove(TopicPartition partition, String from, String to, long bytes) {
    public boolean stays() {
        return from.equals(to);
    }
}
