package io.regent.broker.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.Test;

/** How other coordinators are asked whether a transaction has a partition. */
class RemoteVerifierTest {
    private static final Node COORDINATOR = new Node(2, "localhost", 9092);
    private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 0);
    private static final ProducerIdAndEpoch SUCCESSOR = new ProducerIdAndEpoch(7, (short) 1);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition STOCK = new TopicPartition("stock", 0);

    private record Sent(AddPartitionsToTxnRequest request, CompletableFuture<AbstractResponse> answer) {
        /** Answers with this error for each partition. */
        void answer(Errors error) {
            AddPartitionsToTxnResultCollection results = new AddPartitionsToTxnResultCollection();
            request.partitionsByTransaction().forEach((id, partitions) -> {
                Map<TopicPartition, Errors> errors = new HashMap<>();
                partitions.forEach(partition -> errors.put(partition, error));
                results.add(AddPartitionsToTxnResponse.resultForTransaction(id, errors));
            });
            answer.complete(new AddPartitionsToTxnResponse(
                    new AddPartitionsToTxnResponseData().setResultsByTransaction(results)));
        }
    }

    private final List<Sent> sent = new ArrayList<>();
    private final RemoteVerifier link = new RemoteVerifier((to, request) -> {
        sent.add(new Sent(request.build((short) 4), new CompletableFuture<>()));
        return sent.get(sent.size() - 1).answer();
    });

    /** Apache Kafka fails a question that waits when the same id asks again. */
    @Test
    void questionsThatComeMeanwhileGoTogetherWithTheNextRequest() {
        CompletableFuture<Map<TopicPartition, Errors>> first = ask(PRODUCER, ORDERS);
        CompletableFuture<Map<TopicPartition, Errors>> second = ask(PRODUCER, ORDERS);
        CompletableFuture<Map<TopicPartition, Errors>> third = ask(PRODUCER, STOCK);
        assertThat(sent).hasSize(1);

        sent.get(0).answer(Errors.NONE);
        assertThat(first).isCompletedWithValue(Map.of(ORDERS, Errors.NONE));
        assertThat(sent).hasSize(2);
        sent.get(1).answer(Errors.TRANSACTION_ABORTABLE);

        assertThat(second).isCompletedWithValue(Map.of(ORDERS, Errors.TRANSACTION_ABORTABLE));
        assertThat(third).isCompletedWithValue(Map.of(STOCK, Errors.TRANSACTION_ABORTABLE));
    }

    @Test
    void twoOwnersOfAnIdAreAskedForOneAfterTheOther() {
        var _ = ask(PRODUCER, STOCK);
        CompletableFuture<Map<TopicPartition, Errors>> fenced = ask(PRODUCER, ORDERS);
        CompletableFuture<Map<TopicPartition, Errors>> successor = ask(SUCCESSOR, ORDERS);
        sent.get(0).answer(Errors.NONE);
        sent.get(1).answer(Errors.PRODUCER_FENCED);
        sent.get(2).answer(Errors.NONE);

        assertThat(fenced).isCompletedWithValue(Map.of(ORDERS, Errors.PRODUCER_FENCED));
        assertThat(successor).isCompletedWithValue(Map.of(ORDERS, Errors.NONE));
    }

    @Test
    void aCoordinatorThatIsTooOldToVerifyIsBelieved() {
        CompletableFuture<Map<TopicPartition, Errors>> answer = ask(PRODUCER, ORDERS);
        sent.get(0).answer.completeExceptionally(new UnsupportedVersionException("of the test"));

        assertThat(answer).isCompletedWithValue(Map.of(ORDERS, Errors.NONE));
    }

    @Test
    void aLostConnectionIsAnErrorAndTheNextQuestionIsAsked() {
        CompletableFuture<Map<TopicPartition, Errors>> answer = ask(PRODUCER, ORDERS);
        CompletableFuture<Map<TopicPartition, Errors>> next = ask(PRODUCER, ORDERS);
        sent.get(0).answer.completeExceptionally(new IOException("of the test"));
        assertThat(answer).isCompletedWithValue(Map.of(ORDERS, Errors.NETWORK_EXCEPTION));
        sent.get(1).answer(Errors.NONE);

        assertThat(next).isCompletedWithValue(Map.of(ORDERS, Errors.NONE));
    }

    @Test
    void verificationsDoNotWaitForAFormerCoordinator() {
        CompletableFuture<Map<TopicPartition, Errors>> inFlight = ask(PRODUCER, ORDERS);
        CompletableFuture<Map<TopicPartition, Errors>> behind = ask(PRODUCER, STOCK);

        link.failMoved(id -> Optional.of(COORDINATOR));
        assertThat(inFlight).isNotDone();
        link.failMoved(id -> Optional.empty());

        assertThat(inFlight).isCompletedWithValue(Map.of(ORDERS, Errors.NOT_COORDINATOR));
        assertThat(behind).isCompletedWithValue(Map.of(STOCK, Errors.NOT_COORDINATOR));
        assertThat(sent).hasSize(1);
        assertThat(sent.getFirst().answer()).isCancelled();
    }

    @Test
    void anIdWhoseCoordinatorStaysIsVerifiedAfterAnotherHasMoved() {
        var _ = ask(PRODUCER, ORDERS);
        CompletableFuture<Map<TopicPartition, Errors>> stays =
                link.verify(COORDINATOR, "stays", PRODUCER, Set.of(STOCK));

        link.failMoved(id -> Optional.of(COORDINATOR).filter(same -> id.equals("stays")));
        sent.get(1).answer(Errors.NONE);

        assertThat(stays).isCompletedWithValue(Map.of(STOCK, Errors.NONE));
    }

    @Test
    void aResponseIsConvertedOnceHoweverManyTransactionsItHas() {
        for (int number = 0; number < 100; number++) {
            var _ = link.verify(COORDINATOR, "id-" + number, PRODUCER, Set.of(ORDERS));
        }
        sent.get(0).answer(Errors.NONE);
        AtomicInteger conversions = new AtomicInteger();

        sent.get(1).answer().complete(new AddPartitionsToTxnResponse(new AddPartitionsToTxnResponseData()) {
            @Override
            public Map<String, Map<TopicPartition, Errors>> errors() {
                conversions.incrementAndGet();
                return super.errors();
            }
        });

        assertThat(conversions).hasValue(1);
    }

    @Test
    void onlySoManyVerificationsWaitForACoordinatorThatHangs() {
        var _ = ask(PRODUCER, ORDERS);
        List<CompletableFuture<Map<TopicPartition, Errors>>> waiting = IntStream.range(0, RemoteVerifier.MAX_WAITING)
                .mapToObj(number -> link.verify(COORDINATOR, "id-" + number, PRODUCER, Set.of(ORDERS)))
                .toList();

        assertThat(ask(PRODUCER, STOCK)).isCompletedWithValue(Map.of(STOCK, Errors.COORDINATOR_NOT_AVAILABLE));
        assertThat(waiting).noneMatch(CompletableFuture::isDone);

        sent.get(0).answer(Errors.NONE);
        sent.get(1).answer(Errors.NONE);
        assertThat(waiting).allMatch(errors -> Map.of(ORDERS, Errors.NONE).equals(errors.getNow(null)));
    }

    private CompletableFuture<Map<TopicPartition, Errors>> ask(ProducerIdAndEpoch producer, TopicPartition partition) {
        return link.verify(COORDINATOR, "transfer", producer, Set.of(partition));
    }
}
