package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.zk.client.ServerRotation.Connection;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class MoveLimitTest {
    private static final InetSocketAddress SERVER = InetSocketAddress.createUnresolved("localhost", 2181);

    private final MoveLimit limit = new MoveLimit();

    @Test
    void aFourthMoveWaitsUntilTheFirstIsThirtySecondsOld() {
        for (int number = 1; number <= 3; number++) {
            assertThat(limit.tryLeave(established(number), number)).isTrue();
        }

        assertThat(limit.tryLeave(established(4), 30_000)).isFalse();
        assertThat(limit.tryLeave(established(4), 30_001)).isTrue();
    }

    @Test
    void aThirdAttemptInARowKeepsItsTimeToComplete() {
        assertThat(limit.tryLeave(attempt(1), 0)).isTrue();
        assertThat(limit.tryLeave(attempt(2), 1_000)).isTrue();

        assertThat(limit.tryLeave(attempt(3), 2_000)).isFalse();
        assertThat(limit.tryLeave(attempt(4), 60_000)).isFalse();
    }

    @Test
    void attemptsBetweenSuccessesAreNeitherLimitedNorCounted() {
        for (int number = 1; number <= 10; number++) {
            assertThat(limit.tryLeave(attempt(number), 0)).isTrue();
            limit.resetAttempts();
        }

        assertThat(limit.tryLeave(established(11), 0)).isTrue();
    }

    @Test
    void aConnectionIsLeftAndCountedOnlyOnce() {
        for (int number = 1; number <= 3; number++) {
            assertThat(limit.tryLeave(established(number), 0)).isTrue();
            assertThat(limit.tryLeave(established(number), 0)).isFalse();
        }
    }

    @Test
    void anAttemptThatSucceededJustAsItWasGivenUpCanBeLeftLater() {
        assertThat(limit.tryLeave(attempt(1), 0)).isTrue();
        assertThat(limit.tryLeave(established(1), 0)).isTrue();
    }

    private static Connection established(long number) {
        return new Connection(number, SERVER, true);
    }

    private static Connection attempt(long number) {
        return new Connection(number, SERVER, false);
    }
}
