package io.regent.lab.bench.broker;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Responds to the requests with which a controller compares logs. All logs of the simulated brokers are equal, and
 * their records are from the first leader epoch. Pure.
 */
final class SimulatedLogs {
    /** The logs are not empty, since a controller would not have to search an empty log for its last epoch. */
    static final long END_OFFSET = 1_000;

    private static final int EPOCH = 0;

    private SimulatedLogs() {}

    static ListOffsetsResponseData endOffsets(ListOffsetsRequestData request) {
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        for (var topic : request.topics()) {
            var partitions = topic.partitions().stream()
                    .map(partition -> new ListOffsetsPartitionResponse()
                            .setPartitionIndex(partition.partitionIndex())
                            .setOffset(END_OFFSET))
                    .toList();
            response.topics()
                    .add(new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(partitions));
        }
        return response;
    }

    /** The response to a Fetch beyond the ends of the logs, which says where the last fetched epoch ends (KIP-595). */
    static FetchResponseData epochEnds(FetchRequestData request) {
        FetchResponseData response = new FetchResponseData();
        for (var topic : request.topics()) {
            var partitions =
                    topic.partitions().stream().map(SimulatedLogs::epochEnd).toList();
            response.responses()
                    .add(new FetchableTopicResponse().setTopic(topic.topic()).setPartitions(partitions));
        }
        return response;
    }

    private static PartitionData epochEnd(FetchRequestData.FetchPartition fetched) {
        PartitionData result =
                new PartitionData().setPartitionIndex(fetched.partition()).setLogStartOffset(0);
        return fetched.lastFetchedEpoch() == EPOCH
                ? result.setDivergingEpoch(new EpochEndOffset().setEpoch(EPOCH).setEndOffset(END_OFFSET))
                : result.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
    }
}
