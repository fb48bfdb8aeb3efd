package io.regent.broker.coordination;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestServer;
import io.regent.broker.network.TestServer;
import io.regent.broker.replica.control.TestBroker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/**
 * Another broker on a loopback port. It confirms every verification and marker, unless the test holds its responses.
 */
public final class FakePeer implements AutoCloseable {
    /** The verifications and markers that have arrived. */
    public final List<Request> received = new CopyOnWriteArrayList<>();

    private final int id;
    private final RequestServer server =
            new RequestServer(TestServer.config(Map.of("num.network.threads", "1", "num.io.threads", "1")));
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    public FakePeer(int id) {
        this.id = id;
        server.bind();
        server.serve(ApiRouter.builder()
                .register(ApiKeys.API_VERSIONS, Rule.OPEN, FakePeer::versions)
                .register(ApiKeys.ADD_PARTITIONS_TO_TXN, Rule.OPEN, this::confirm)
                .register(ApiKeys.WRITE_TXN_MARKERS, Rule.OPEN, this::confirm)
                .build());
    }

    public Node node() {
        return new Node(id, "127.0.0.1", server.boundPort(TestBroker.LISTENER));
    }

    public void hold() {
        received.clear();
        released = new CompletableFuture<>();
    }

    public void release() {
        released.complete(null);
    }

    private static void versions(Request request) {
        ApiVersionCollection versions = new ApiVersionCollection();
        Stream.of(ApiKeys.API_VERSIONS, ApiKeys.ADD_PARTITIONS_TO_TXN, ApiKeys.WRITE_TXN_MARKERS)
                .forEach(key -> versions.add(key.toApiVersion(false).orElseThrow()));
        request.reply(new ApiVersionsResponse(new ApiVersionsResponseData().setApiKeys(versions)));
    }

    private void confirm(Request request) {
        AbstractResponse response = request.header().apiKey() == ApiKeys.WRITE_TXN_MARKERS
                ? written(request.body(WriteTxnMarkersRequest.class))
                : verified(request.body(AddPartitionsToTxnRequest.class));
        var _ = released.thenRun(() -> request.reply(response));
        received.add(request);
    }

    private static AbstractResponse written(WriteTxnMarkersRequest request) {
        return new WriteTxnMarkersResponse(request.markers().stream()
                .collect(Collectors.toMap(TxnMarkerEntry::producerId, marker -> noErrors(marker.partitions()))));
    }

    private static AbstractResponse verified(AddPartitionsToTxnRequest request) {
        AddPartitionsToTxnResultCollection results = new AddPartitionsToTxnResultCollection();
        request.partitionsByTransaction()
                .forEach((id, partitions) ->
                        results.add(AddPartitionsToTxnResponse.resultForTransaction(id, noErrors(partitions))));
        return new AddPartitionsToTxnResponse(new AddPartitionsToTxnResponseData().setResultsByTransaction(results));
    }

    private static Map<TopicPartition, Errors> noErrors(List<TopicPartition> partitions) {
        return partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> Errors.NONE));
    }

    @Override
    public void close() {
        server.close();
    }
}
