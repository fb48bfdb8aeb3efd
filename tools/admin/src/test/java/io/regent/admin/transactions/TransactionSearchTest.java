package io.regent.admin.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.regent.admin.transactions.TransactionVerdict.Owner;
import io.regent.admin.transactions.TransactionVerdict.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class TransactionSearchTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final long PRODUCER = 7;
    private static final PartitionTransaction OPEN = open(10, 2);

    @Test
    void aTransactionThatEndsOrBeginsDuringTheSearchIsNotJudged() {
        assertThat(judge(List.of(), Map.of(), true)).isEmpty();
        assertThat(judge(List.of(open(20, 3)), Map.of(), true)).isEmpty();
    }

    @Test
    void aTransactionThatGrowsDuringTheSearchDoesNotHangDespiteOldTimestamps() {
        assertThat(judge(List.of(open(10, 3)), Map.of(), true)).containsExactly(Status.UNKNOWN);
    }

    @Test
    void aTransactionWithoutAnOwnerHangsOnlyIfAllIdsAreKnown() {
        assertThat(judge(List.of(OPEN), Map.of(), true)).containsExactly(Status.HANGING);
        assertThat(judge(List.of(OPEN), Map.of(), false)).containsExactly(Status.UNKNOWN);
    }

    @Test
    void theCoordinatorOfAKnownOwnerDecides() {
        assertThat(judge(List.of(OPEN), owner(Optional.of(Set.of(PARTITION))), false))
                .containsExactly(Status.LIVE);
        assertThat(judge(List.of(OPEN), owner(Optional.of(Set.of())), false)).containsExactly(Status.HANGING);
        assertThat(judge(List.of(OPEN), owner(Optional.empty()), true)).containsExactly(Status.UNKNOWN);
    }

    private static Map<Long, Owner> owner(Optional<Set<TopicPartition>> partitions) {
        return Map.of(PRODUCER, new Owner("billing", partitions, OptionalLong.empty()));
    }

    private static List<Status> judge(
            List<PartitionTransaction> after, Map<Long, Owner> owners, boolean areAllIdsKnown) {
        return Lists.transform(
                TransactionSearch.judge(List.of(OPEN), after, owners, areAllIdsKnown, open -> true),
                TransactionVerdict::status);
    }

    private static PartitionTransaction open(long startOffset, int lastSequence) {
        return new PartitionTransaction(
                PARTITION,
                new ProducerState(PRODUCER, 0, lastSequence, 0, OptionalInt.empty(), OptionalLong.of(startOffset)));
    }
}
