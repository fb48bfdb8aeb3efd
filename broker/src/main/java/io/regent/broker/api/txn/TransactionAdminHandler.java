package io.regent.broker.api.txn;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.network.Request;
import io.regent.broker.txn.MarkerWriter;
import io.regent.broker.txn.TransactionRequests;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/**
 * Serves the administration of transactions (KIP-664), and the markers that coordinators send to the leaders of
 * partitions.
 *
 * <p>Any request thread may call it; other threads send the responses.
 */
public record TransactionAdminHandler(TransactionRequests transactions, MarkerWriter markers) {

    public void register(ApiRouter.Builder router) {
        router.register(ApiKeys.DESCRIBE_TRANSACTIONS, this::describe)
                .register(ApiKeys.LIST_TRANSACTIONS, this::list)
                .register(ApiKeys.WRITE_TXN_MARKERS, new WhileConnected(this::writeMarkers));
    }

    private void describe(Request request) {
        List<CompletableFuture<DescribeTransactionsResponseData.TransactionState>> states =
                request.body(DescribeTransactionsRequest.class).data().transactionalIds().stream()
                        .map(transactions::describe)
                        .toList();
        Responses.sendWhenDone(
                CompletableFuture.allOf(states.toArray(CompletableFuture[]::new)),
                request,
                done -> new DescribeTransactionsResponse(new DescribeTransactionsResponseData()
                        .setTransactionStates(
                                states.stream().map(CompletableFuture::join).toList())));
    }

    private void list(Request request) {
        Responses.sendWhenDone(
                transactions.list(request.body(ListTransactionsRequest.class).data()),
                request,
                ListTransactionsResponse::new);
    }

    private void writeMarkers(Request request) {
        Responses.sendWhenDone(
                markers.write(request.body(WriteTxnMarkersRequest.class).markers()),
                request,
                WriteTxnMarkersResponse::new);
    }
}
