package io.regent.controller.detect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SocketEvidenceTest {

    private static final long OLD_MS = 600_000;
    private static final long NOW_MS = 1_000_000;

    private final SocketEvidence none = SocketEvidence.none(NOW_MS);
    private final SocketEvidence alive = none.connected().connected();
    /** Both connections have closed at once. */
    private final SocketEvidence left = alive.closed(OLD_MS, NOW_MS).closed(OLD_MS, NOW_MS + 1);

    @Test
    void connectionsThatCloseTogetherAndTwoRefusalsAreADeath() {
        assertThat(left.refused().isDead()).isFalse();
        assertThat(left.refused().refused().isDead()).isTrue();
    }

    @Test
    void refusalsCountEvenIfTheLastConnectionClosesAfterThem() {
        SocketEvidence half = alive.closed(OLD_MS, NOW_MS).refused().refused();
        assertThat(half.isDead()).isFalse();
        assertThat(half.closed(OLD_MS, NOW_MS + 30).isDead()).isTrue();
    }

    @Test
    void connectionsThatCloseOneAfterTheOtherWereIdle() {
        SocketEvidence half = alive.closed(OLD_MS, NOW_MS).refused().refused();
        assertThat(half.closed(OLD_MS, NOW_MS + SocketEvidence.STAGGER_MS)
                        .refused()
                        .refused()
                        .isDead())
                .isFalse();
    }

    @Test
    void aYoungConnectionIsNotClosedForBeingIdle() {
        SocketEvidence one = none.connected();
        assertThat(one.closed(1, NOW_MS).refused().refused().isDead()).isTrue();
        assertThat(one.closed(OLD_MS, NOW_MS).refused().refused().isDead()).isFalse();
    }

    @Test
    void aPeerThatWasNeverReachedIsNotDead() {
        assertThat(none.refused().refused().refused().isDead()).isFalse();
    }

    @Test
    void aTimeoutIsNoRefusal() {
        SocketEvidence silent = left.refused().unreachable();
        assertThat(silent.refused().refused().isDead()).isFalse();
        assertThat(silent.nextTryMs()).isEqualTo(SocketEvidence.RETRY_MS);
    }

    @Test
    void aNewConnectionDiscardsTheEvidence() {
        SocketEvidence back = left.refused().connected();
        assertThat(back.refused().refused().isDead()).isFalse();
        assertThat(back.closed(1, NOW_MS + 2).refused().isDead()).isFalse();
    }

    @Test
    void theSecondAttemptFollowsQuicklyAndLaterOnesAreRare() {
        assertThat(left.refused().nextTryMs()).isBetween(10L, 99L);
        assertThat(left.refused().refused().nextTryMs()).isEqualTo(SocketEvidence.RETRY_MS);
    }
}
