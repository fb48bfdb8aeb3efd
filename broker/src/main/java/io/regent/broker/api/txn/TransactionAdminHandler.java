package io.regent.broker.api.txn;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Repetitions;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.txn.MarkerWrites;
import io.regent.broker.txn.TransactionRequests;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the administration of transactions (KIP-664), and the markers that coordinators send to the leaders of
 * partitions.
 *
 * <p>Any request thread may call it; other threads send the responses.
 */
public record TransactionAdminHandler(TransactionRequests transactions, MarkerWrites markers) {

    /** Administrators write markers to abort a hanging transaction. */
    private static final Rule MARKERS =
            Rule.BROKERS.unless(request -> request.access().unaudited().allowsOnCluster(AclOperation.ALTER));

    public void register(ApiRouter.Builder router) {
        router.register(ApiKeys.DESCRIBE_TRANSACTIONS, Rule.IN_HANDLER, this::describe)
                .register(ApiKeys.LIST_TRANSACTIONS, Rule.IN_HANDLER, this::list)
                .register(ApiKeys.WRITE_TXN_MARKERS, MARKERS, new WhileConnected(this::writeMarkers));
    }

    private void describe(Request request) {
        List<CompletableFuture<DescribeTransactionsResponseData.TransactionState>> states =
                request.body(DescribeTransactionsRequest.class).data().transactionalIds().stream()
                        .filter(new Repetitions()::admits)
                        .map(id -> describe(id, request.access()))
                        .toList();
        Responses.sendWhenDone(
                CompletableFuture.allOf(states.toArray(CompletableFuture[]::new)),
                request,
                done -> new DescribeTransactionsResponse(new DescribeTransactionsResponseData()
                        .setTransactionStates(
                                states.stream().map(CompletableFuture::join).toList())));
    }

    private CompletableFuture<DescribeTransactionsResponseData.TransactionState> describe(String id, Access access) {
        if (!access.allows(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)) {
            return CompletableFuture.completedFuture(new DescribeTransactionsResponseData.TransactionState()
                    .setTransactionalId(id)
                    .setErrorCode(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code()));
        }
        return transactions.describe(id).thenApply(state -> {
            Predicate<String> visible = access.unaudited()
                    .allowsEach(AclOperation.DESCRIBE, ResourceType.TOPIC, state.topics(), TopicData::topic);
            state.topics().removeIf(topic -> !visible.test(topic.topic()));
            return state;
        });
    }

    private void list(Request request) {
        Responses.sendWhenDone(
                transactions.list(request.body(ListTransactionsRequest.class).data()),
                request,
                listed -> new ListTransactionsResponse(
                        visiblePart(listed, request.access().unaudited())));
    }

    private static ListTransactionsResponseData visiblePart(ListTransactionsResponseData listed, Access access) {
        Predicate<String> visible = access.allowsEach(
                AclOperation.DESCRIBE,
                ResourceType.TRANSACTIONAL_ID,
                listed.transactionStates(),
                ListTransactionsResponseData.TransactionState::transactionalId);
        return listed.setTransactionStates(listed.transactionStates().stream()
                .filter(state -> visible.test(state.transactionalId()))
                .toList());
    }

    private void writeMarkers(Request request) {
        var sent = request.body(WriteTxnMarkersRequest.class).markers();
        Responses.sendWhenDone(
                request.hasClientIdOfBroker() ? markers.write(sent) : markers.writeAndWait(sent),
                request,
                WriteTxnMarkersResponse::new);
    }
}
