package io.regent.broker.api.records;

import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.replica.control.LogDirMover;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterReplicaLogDirsRequest;
import org.apache.kafka.common.requests.AlterReplicaLogDirsResponse;

/**
 * Serves AlterReplicaLogDirs: moves replicas between the log directories of this broker (KIP-113). The response is sent
 * when a move has started; DescribeLogDirs shows its progress.
 *
 * <p>Any request thread may call it.
 */
public record AlterReplicaLogDirsHandler(LogDirMover mover) implements RequestHandler {

    @Override
    public void handle(Request request) {
        Map<String, AlterReplicaLogDirTopicResult> topics = new LinkedHashMap<>();
        mover.move(
                request.body(AlterReplicaLogDirsRequest.class).partitionDirs(),
                (partition, error) -> topics.computeIfAbsent(
                                partition.topic(), name -> new AlterReplicaLogDirTopicResult().setTopicName(name))
                        .partitions()
                        .add(result(partition, error)));
        AlterReplicaLogDirsResponseData responseData = new AlterReplicaLogDirsResponseData();
        responseData.results().addAll(topics.values());
        request.reply(new AlterReplicaLogDirsResponse(responseData));
    }

    private static AlterReplicaLogDirPartitionResult result(TopicPartition partition, Errors error) {
        return new AlterReplicaLogDirPartitionResult()
                .setPartitionIndex(partition.partition())
                .setErrorCode(error.code());
    }
}
