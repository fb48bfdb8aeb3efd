package io.regent.broker.replica;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.replica.control.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The ISR after the controller refused a change, or its answer was lost. */
class IsrProposalsTest {
    @TempDir
    Path dir;

    private TestBroker broker;

    @BeforeEach
    void leadWithoutBroker3() {
        broker = new TestBroker(1, dir);
        broker.lead(1, 1, 2);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {
                "OPERATION_NOT_ATTEMPTED",
                "INELIGIBLE_REPLICA",
                "UNKNOWN_TOPIC_OR_PARTITION",
                "UNKNOWN_TOPIC_ID",
                "FENCED_LEADER_EPOCH",
                "INVALID_UPDATE_VERSION",
                "INVALID_REQUEST",
                "NEW_LEADER_ELECTED",
                "UNKNOWN_SERVER_ERROR",
                "REQUEST_TIMED_OUT",
                "CLUSTER_AUTHORIZATION_FAILED",
                "UNSUPPORTED_VERSION"
            })
    void noRefusalKeepsAFollowerOutForGood(Errors error) {
        follow(broker, 3, 0);
        broker.controller.refuse(error);

        follow(broker, 3, 0);
        broker.scheduler.advance(TestBroker.LAG_MS / 2);

        await().atMost(Duration.ofSeconds(10)).until(() -> broker.controller.waiting() > 0);
        broker.controller.agree();
        assertThat(broker.replicas.partitions().find(PARTITION).orElseThrow().isr())
                .containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void aFollowerThatIsRefusedAgainAndAgainIsProposedOnceASecond() {
        refuseBroker3For(5_000);

        assertThat(refuseBroker3For(10_000)).isEqualTo(10);
    }

    @Test
    void aRefusedFollowerDoesNotDelayAnother() {
        broker.lead(2, 1);
        refuseBroker3For(5_000);

        follow(broker, 2, 0);

        assertThat(broker.controller.waiting()).isOne();
    }

    /** Lets broker 3 fetch every 50 ms, and returns how many proposals were refused. */
    private int refuseBroker3For(long durationMs) {
        int refusals = 0;
        for (long ms = 0; ms < durationMs; ms += 50) {
            broker.time.sleep(50);
            follow(broker, 3, 0);
            if (broker.controller.waiting() > 0) {
                broker.controller.refuse(Errors.INELIGIBLE_REPLICA);
                refusals++;
            }
        }
        return refusals;
    }

    @Test
    void aFollowerCountsWhileNobodyKnowsWhetherItHasJoined() {
        follow(broker, 3, 0);
        // The controller may have made the change nevertheless, and may elect broker 3 next.
        broker.controller.refuse(Errors.INVALID_UPDATE_VERSION);

        var produced = produce(broker, -1, "a");
        follow(broker, 2, 1);
        assertThat(produced).isNotDone();

        follow(broker, 3, 1);
        assertThat(produced.join().error).isEqualTo(Errors.NONE);
    }
}
