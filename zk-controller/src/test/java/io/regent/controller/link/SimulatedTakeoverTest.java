package io.regent.controller.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.decision.Write;
import io.regent.controller.link.transport.Body;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.zk.store.CommitWarmup;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class SimulatedTakeoverTest {

    private static final LinkSettings LINK = new LinkSettings(1, "PLAINTEXT", 30_000, 1_000_000, Optional.empty());
    private static final int DEAD = 5;
    private static final int DIES = 4;
    private static final SimulatedTakeover.Cluster CLUSTER = new SimulatedTakeover.Cluster(DEAD, 4, 50);

    private final List<Write> written = new ArrayList<>();
    private final List<Body> sent = new ArrayList<>();
    private final AtomicInteger commits = new AtomicInteger();

    private SimulatedTakeover simulation() {
        return new SimulatedTakeover(TestSettings.DEFAULTS, LINK, writes -> {
            commits.incrementAndGet();
            written.addAll(writes);
            CommitWarmup.write(writes);
        });
    }

    private <T> List<T> sent(Class<T> kind) {
        return sent.stream()
                .map(Body::parse)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    @Test
    void aSuspectedControllerKeepsOnlyThePartitionsThatNoOtherReplicaCanLead() {
        simulation().run(CLUSTER, 8, sent::add);

        assertThat(sent(UpdateMetadataRequest.class))
                .flatMap(request -> Lists.newArrayList(request.partitionStates()))
                .filteredOn(state -> state.leader() == DEAD)
                .isNotEmpty()
                .allSatisfy(state -> assertThat(state.isr()).containsExactly(DEAD));
    }

    @Test
    void itTellsWhatARealTakeoverAndARealDeathTell() {
        simulation().run(CLUSTER, 7, sent::add);

        List<LeaderAndIsrRequest> leaders = sent(LeaderAndIsrRequest.class);
        assertThat(leaders).isNotEmpty().allSatisfy(request -> {
            assertThat(request.controllerEpoch()).isEqualTo(7);
            assertThat(request.partitionStates()).isNotEmpty().allSatisfy(state -> {
                assertThat(state.leader()).isNotEqualTo(DEAD);
                assertThat(state.isr().contains(DEAD))
                        .as("it stays in the ISR only where it was alone")
                        .isEqualTo(state.leader() == PartitionState.NO_LEADER);
            });
        });
        assertThat(leaders)
                .as("where nobody else was in sync, nobody leads")
                .anySatisfy(request -> assertThat(request.partitionStates())
                        .anySatisfy(state -> assertThat(state.leader()).isEqualTo(PartitionState.NO_LEADER)));
        assertThat(leaders)
                .as("what the death changes")
                .anySatisfy(request -> assertThat(request.partitionStates()).anySatisfy(state -> {
                    assertThat(state.replicas()).contains(DIES);
                    assertThat(state.isr()).doesNotContain(DIES);
                }));
        assertThat(sent(UpdateMetadataRequest.class)).isNotEmpty();
    }

    @Test
    void theBrokerThatDiesReturnsAndIsTakenIntoAnIsr() {
        simulation().run(CLUSTER, 7, sent::add);

        List<UpdateMetadataRequest> updates = sent(UpdateMetadataRequest.class);
        assertThat(updates)
                .as("after its death, which takes it out of every ISR")
                .filteredOn(request -> livesOf(DIES, request))
                .anySatisfy(request -> assertThat(request.partitionStates())
                        .singleElement()
                        .satisfies(state -> {
                            assertThat(state.topicName()).isEqualTo("simulated-0");
                            assertThat(state.isr()).contains(DIES);
                        }));
    }

    private static boolean livesOf(int brokerId, UpdateMetadataRequest request) {
        return request.liveBrokers().stream().anyMatch(broker -> broker.id() == brokerId);
    }

    @Test
    void aBrokerWithoutReplicasStartsAndATopicIsCreated() {
        simulation().run(CLUSTER, 7, sent::add);

        assertThat(sent(UpdateMetadataRequest.class)).anySatisfy(request -> {
            assertThat(livesOf(DEAD + 1, request)).isTrue();
            assertThat(request.partitionStates()).anySatisfy(state -> {
                assertThat(state.topicName()).isEqualTo("simulated");
                assertThat(state.replicas()).contains(DEAD + 1);
            });
        });
        assertThat(written).filteredOn(Write.Create.class::isInstance).isNotEmpty();
    }

    @Test
    void itEncodesWhatZooKeeperWouldHold() throws BadZnodeException {
        simulation().run(CLUSTER, 7, sent::add);

        int states = 0;
        for (Write write : written) {
            if (write instanceof Write.Set(String path, byte[] data, int expected) && path.endsWith("/state")) {
                PartitionState state = PartitionStateZnode.decode(new PartitionId("any", 0), data, expected + 1);
                assertThat(state.controllerEpoch()).as(path).isEqualTo(7);
                assertThat(state.leader()).as(path).isNotEqualTo(DEAD);
                states++;
            }
        }
        assertThat(states).isGreaterThan(100);
    }

    @Test
    void aBusyNodeSimulatesNothing() throws Exception {
        AtomicBoolean idle = new AtomicBoolean();
        CountDownLatch asked = new CountDownLatch(3);
        try (JitWarmUp warmUp = new JitWarmUp(
                simulation(),
                () -> {},
                () -> {
                    asked.countDown();
                    return idle.get();
                },
                () -> JitWarmUp.LARGE)) {
            warmUp.start();
            assertThat(asked.await(10, TimeUnit.SECONDS)).isTrue();
            assertThat(commits).hasValue(0);

            idle.set(true);

            Awaitility.await().until(() -> commits.get() > 0);
        }
    }
}
