package io.regent.it.cost;

import io.regent.it.cost.Workload.Operation;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** The workloads that ask about the cluster and its partitions. */
final class ClusterWorkloads {
    static final ApiMessage API_VERSIONS =
            new ApiVersionsRequestData().setClientSoftwareName("cost").setClientSoftwareVersion("1");

    static final Workload FIRST_WARM_UP =
            new Workload("warm-up", broker -> broker.connect().repeating(new DescribeClusterRequestData()));

    private static final List<Integer> PARTITIONS =
            IntStream.range(0, Broker.PARTITIONS_OF_EACH).boxed().toList();

    private ClusterWorkloads() {}

    static List<Workload> all() {
        return List.of(
                new Workload("api-versions", broker -> broker.connect().repeating(API_VERSIONS)),
                ofManyTopics("describe-cluster", _ -> new DescribeClusterRequestData()),
                ofManyTopics("metadata-of-one", topics -> metadata(topics.subList(0, 1))),
                ofManyTopics("metadata-of-many", ClusterWorkloads::metadata),
                ofManyTopics("metadata-of-all", _ -> new MetadataRequestData().setTopics(null)),
                ofManyTopics("describe-log-dirs", _ -> new DescribeLogDirsRequestData().setTopics(null)),
                ofManyTopics("describe-producers", ClusterWorkloads::producers),
                ofManyTopics("epoch-ends", ClusterWorkloads::epochEnds),
                ofManyTopics("list-reassignments", _ -> new ListPartitionReassignmentsRequestData()),
                ofManyTopics("reassign-in-place", topics -> reassignment(topics.getFirst())),
                new Workload("elect-leaders", ClusterWorkloads::needlessElection));
    }

    private static Workload ofManyTopics(String name, Function<List<String>, ApiMessage> request) {
        return new Workload(name, broker -> broker.connect().repeating(request.apply(broker.manyTopics())));
    }

    static ApiMessage metadata(List<String> topics) {
        return new MetadataRequestData()
                .setTopics(topics.stream()
                        .map(name -> new MetadataRequestTopic().setName(name))
                        .toList());
    }

    private static ApiMessage producers(List<String> topics) {
        return new DescribeProducersRequestData()
                .setTopics(topics.stream()
                        .map(name -> new TopicRequest().setName(name).setPartitionIndexes(PARTITIONS))
                        .toList());
    }

    private static ApiMessage epochEnds(List<String> topics) {
        List<OffsetForLeaderPartition> partitions = PARTITIONS.stream()
                .map(index -> new OffsetForLeaderPartition().setPartition(index))
                .toList();
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        topics.forEach(name ->
                request.topics().add(new OffsetForLeaderTopic().setTopic(name).setPartitions(partitions)));
        return request;
    }

    /** With one broker, a partition can be assigned only to where it is. */
    private static ApiMessage reassignment(String topic) {
        return new AlterPartitionReassignmentsRequestData()
                .setTopics(List.of(new ReassignableTopic()
                        .setName(topic)
                        .setPartitions(PARTITIONS.stream()
                                .map(index -> new ReassignablePartition()
                                        .setPartitionIndex(index)
                                        .setReplicas(List.of(Broker.ID)))
                                .toList())));
    }

    /** This is what a periodic job for preferred leaders usually causes. */
    private static Operation needlessElection(Broker broker) throws IOException {
        ElectLeadersRequestData request = new ElectLeadersRequestData();
        for (String topic : broker.manyTopics()) {
            request.topicPartitions().add(new TopicPartitions().setTopic(topic).setPartitions(PARTITIONS));
        }
        return broker.connect().accepting(Errors.ELECTION_NOT_NEEDED).repeating(request);
    }
}
