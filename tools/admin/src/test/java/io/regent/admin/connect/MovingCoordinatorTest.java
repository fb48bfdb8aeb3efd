package io.regent.admin.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.groups.GroupReader;
import io.regent.admin.transactions.TransactionalIds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A coordinator moves while a command collects the brokers' lists, so that none of the lists has its ids. */
class MovingCoordinatorTest {
    private final List<String> warnings = new ArrayList<>();

    @AutoClose
    private FakeCoordinators brokers;

    @AutoClose
    private ClusterClient cluster;

    @BeforeEach
    void connect() throws IOException {
        brokers = new FakeCoordinators();
        cluster = brokers.connect(Duration.ofSeconds(60));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aNamedGroupIsFoundAfterSoManyMoves(int moves) {
        brokers.moveDuringLists(moves);

        assertThat(groups("billing")).containsExactly("billing");
    }

    @Test
    void aUserWhoMayNotSeeTheTopicOfOffsetsFindsItToo() {
        brokers.hideTopics();
        brokers.moveDuringLists(2);

        assertThat(groups("billing")).containsExactly("billing");
        assertThat(groups()).containsExactly("billing");
        assertThat(warnings).isEmpty();
    }

    @Test
    void aGroupThatMovesIsNotAbsent() {
        brokers.moveDuringLists(2);

        assertThat(GroupReader.existing(cluster, List.of("other", "billing"))).containsExactly("billing");
    }

    @Test
    void allGroupsAreListed() {
        brokers.moveDuringLists(1);

        assertThat(groups()).containsExactly("billing");
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void allGroupsAreListedIfTheMoveOutlastsAList(FakeCoordinators.Gap gap) {
        brokers.stayIn(gap, 1);

        assertThat(groups()).containsExactly("billing");
        assertThat(warnings).isEmpty();
    }

    @Test
    void allTransactionalIdsAreListed() {
        brokers.moveDuringLists(1);

        TransactionalIds ids = TransactionalIds.read(cluster, Set.of());

        assertThat(ids.ids()).extracting(id -> id.listing().transactionalId()).containsExactly("billing");
        assertThat(ids.gaps()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anIdThatTwoBrokersListIsShownWithItsPresentCoordinator(int coordinator) {
        brokers.unloadLate();
        brokers.moveDuringLists(coordinator - 1);

        assertThat(TransactionalIds.read(cluster, Set.of()).ids())
                .extracting(TransactionalIds.Listed::coordinator)
                .containsExactly(coordinator);
    }

    @Test
    void withoutAMoveEachBrokerListsOnceForEachReading() {
        assertThat(groups("billing")).containsExactly("billing");
        assertThat(groups()).containsExactly("billing");
        assertThat(TransactionalIds.read(cluster, Set.of()).gaps()).isEmpty();

        assertThat(warnings).isEmpty();
        assertThat(brokers.count(ApiKeys.LIST_GROUPS)).isEqualTo(4);
        assertThat(brokers.count(ApiKeys.LIST_TRANSACTIONS)).isBetween(1, 2);
        assertThatThrownBy(() -> groups("biling")).hasMessage("there is no group 'biling'; did you mean 'billing'?");
    }

    @Test
    void aMoveThatDoesNotEndIsReported() {
        brokers.stayIn(FakeCoordinators.Gap.RESIGNED, Integer.MAX_VALUE);

        assertThat(groups()).isEmpty();
        assertThat(warnings).singleElement().asString().contains("may be missing", "moving");
    }

    private List<String> groups(String... names) {
        return GroupReader.read(cluster, List.of(names), warnings::add).stream()
                .map(report -> report.group().id())
                .toList();
    }
}
