package io.regent.broker.replica.fetcher;

import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Fetches partitions from one broker on a thread of its own. Any thread may call it; only the last method waits. */
interface PartitionFetcher {
    /** @param assignment higher than that of every earlier call, on any fetcher of this broker */
    void assign(Map<TopicPartition, FetchTarget> targets, long assignment);

    void remove(Collection<TopicPartition> partitions);

    /** How many records the partition that lags most lacks, as of its last fetch. */
    long maxLag();

    void initiateClose();

    void awaitClose(long timeoutMs) throws InterruptedException;
}
