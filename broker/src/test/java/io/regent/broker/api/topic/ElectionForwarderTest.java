package io.regent.broker.api.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ElectLeadersResponse;
import org.junit.jupiter.api.Test;

class ElectionForwarderTest {
    private static final Set<PartitionId> ORDERS = Set.of(new PartitionId("orders", 0));

    @Test
    void aLeaderThatMovesBetweenTwoRequestsCountsAsElected() throws Exception {
        assertThat(elect(ORDERS, 60_000, Errors.REQUEST_TIMED_OUT, Errors.ELECTION_NOT_NEEDED))
                .contains(Errors.NONE);
    }

    @Test
    void aLeaderThatNeverHadToMoveDoesNotCountAsElected() throws Exception {
        assertThat(elect(Set.of(), 60_000, Errors.ELECTION_NOT_NEEDED)).contains(Errors.ELECTION_NOT_NEEDED);
    }

    @Test
    void anUnfinishedElectionIsReportedAsTimedOut() throws Exception {
        assertThat(elect(ORDERS, 1, Errors.REQUEST_TIMED_OUT)).contains(Errors.REQUEST_TIMED_OUT);
    }

    @Test
    void theClientIsNotToldOfARightThatOnlyTheBrokerLacks() throws Exception {
        assertThat(elect(ORDERS, 60_000, Errors.CLUSTER_AUTHORIZATION_FAILED)).isEmpty();
    }

    @Test
    void theNextControllerGetsTheClientsRemainingTime() {
        List<Integer> timeoutsMs = new ArrayList<>();
        ElectionForwarder forwarder = new ElectionForwarder((request, limitMs) -> {
            timeoutsMs.add(request.build().data().timeoutMs());
            assertThat(limitMs).isGreaterThan(timeoutsMs.getLast());
            return CompletableFuture.completedFuture(new ElectLeadersResponse(new ElectLeadersResponseData()));
        });

        assertThat(forwarder.elect(ORDERS, ORDERS, 600_000).join()).isPresent();
        assertThat(timeoutsMs.getLast()).isBetween(300_000, 600_000);
    }

    @Test
    void aNodeThatReachesNoControllerDoesNotUseUpTheClientsTime() {
        List<Long> limitsMs = new ArrayList<>();
        ElectionForwarder forwarder = new ElectionForwarder((request, limitMs) -> {
            limitsMs.add(limitMs);
            return CompletableFuture.failedFuture(Errors.REQUEST_TIMED_OUT.exception());
        });

        assertThat(forwarder.elect(ORDERS, ORDERS, 600_000).join()).isEmpty();
        assertThat(limitsMs).containsExactly(5_000L);
    }

    private static Optional<Errors> elect(Set<PartitionId> needed, long timeoutMs, Errors... results) throws Exception {
        Iterator<Errors> next = List.of(results).iterator();
        ElectionForwarder forwarder = new ElectionForwarder((request, limitMs) -> {
            Errors error = next.hasNext() ? next.next() : results[results.length - 1];
            var response = (ElectLeadersResponse) request.build().getErrorResponse(error.exception());
            if (error != Errors.CLUSTER_AUTHORIZATION_FAILED) {
                response.data().setErrorCode(Errors.NONE.code());
            }
            return CompletableFuture.completedFuture(response);
        });
        return forwarder
                .elect(ORDERS, needed, timeoutMs)
                .get(1, TimeUnit.MINUTES)
                .map(response -> response.data()
                        .replicaElectionResults()
                        .getFirst()
                        .partitionResult()
                        .getFirst())
                .map(result -> Errors.forCode(result.errorCode()));
    }
}
