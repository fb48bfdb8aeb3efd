package io.regent.it.cost;

import io.regent.it.cost.Workload.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** The workloads of transactions. These write markers but no records, whose cost other workloads measure. */
final class TransactionWorkloads {
    private static final int ADD_PARTITIONS_OF_CLIENTS = 3;
    private static final String GROUP = "group-transactional";

    /** The pause before a request that came during the end of the previous transaction is repeated. */
    private static final long BACKOFF_NS = 1_000_000;

    private TransactionWorkloads() {}

    static List<Workload> all() {
        return List.of(
                new Workload("init-transactional-id", broker -> {
                    var _ = init(broker, broker.connect(), "txn-restarted");
                    return broker.connect().repeating(initOf("txn-restarted"));
                }),
                new Workload("transaction-1", broker -> transaction(broker, "txn-1", 1, false)),
                new Workload("transaction-10", broker -> transaction(broker, "txn-10", broker.scaled(10), false)),
                new Workload("transaction-with-offsets", broker -> transaction(broker, "txn-offsets", 1, true)),
                new Workload(
                        "describe-transactions",
                        broker -> broker.connect()
                                .repeating(new DescribeTransactionsRequestData().setTransactionalIds(ids(broker, 1)))),
                new Workload("list-transactions", broker -> {
                    var _ = ids(broker, 100);
                    return broker.connect().repeating(new ListTransactionsRequestData());
                }));
    }

    private static InitProducerIdRequestData initOf(String id) {
        return new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(Broker.TIMEOUT_MS);
    }

    private static InitProducerIdResponseData init(Broker broker, Connection connection, String id) throws IOException {
        broker.awaitCoordinator(CoordinatorType.TRANSACTION, id);
        return connection.callUntilAccepted(initOf(id), InitProducerIdResponseData.class);
    }

    private static List<String> ids(Broker broker, int usualCount) throws IOException {
        List<String> ids = Broker.numbered("txn-listed-", broker.scaled(usualCount));
        Connection connection = broker.connect();
        broker.awaitCoordinator(CoordinatorType.TRANSACTION, ids.getFirst());
        ids.forEach(id -> connection.callUntilAccepted(initOf(id), InitProducerIdResponseData.class));
        return ids;
    }

    private static Operation transaction(Broker broker, String id, int partitions, boolean hasOffsets)
            throws IOException {
        var _ = broker.createTopic(id, partitions, Map.of());
        Connection connection = GroupWorkloads.connect(broker, GROUP).accepting(Errors.CONCURRENT_TRANSACTIONS);
        InitProducerIdResponseData producer = init(broker, connection, id);
        var addition = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producer.producerId())
                .setV3AndBelowProducerEpoch(producer.producerEpoch());
        addition.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic()
                        .setName(id)
                        .setPartitions(IntStream.range(0, partitions).boxed().toList()));
        Operation offsets = hasOffsets ? offsets(broker, connection, id, producer) : () -> {};
        Operation end = connection.repeating(new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setCommitted(true));
        return () -> {
            while (isRefused(
                    connection.call(addition, ADD_PARTITIONS_OF_CLIENTS, AddPartitionsToTxnResponseData.class))) {
                LockSupport.parkNanos(BACKOFF_NS);
            }
            offsets.run();
            end.run();
        };
    }

    private static boolean isRefused(AddPartitionsToTxnResponseData response) {
        return new AddPartitionsToTxnResponse(response).errorCounts().containsKey(Errors.CONCURRENT_TRANSACTIONS);
    }

    private static Operation offsets(
            Broker broker, Connection connection, String id, InitProducerIdResponseData producer) throws IOException {
        Operation addition = connection.repeating(new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setGroupId(GROUP));
        Operation commit = connection.repeating(new TxnOffsetCommitRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setGroupId(GROUP)
                .setTopics(GroupWorkloads.commitOf(broker, GROUP, broker.scaled(10)).topics().stream()
                        .map(topic -> new TxnOffsetCommitRequestTopic()
                                .setName(topic.name())
                                .setPartitions(GroupWorkloads.indexesOf(topic).stream()
                                        .map(index -> new TxnOffsetCommitRequestPartition().setPartitionIndex(index))
                                        .toList()))
                        .toList()));
        return () -> {
            addition.run();
            commit.run();
        };
    }
}
