package io.regent.controller.detect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentDisconnectsTest {

    private final RecentDisconnects disconnects = new RecentDisconnects();

    @Test
    void aDisconnectStaysRecentDuringAFailoverOfMoreThanASecond() {
        disconnects.add(2, 1_000);

        assertThat(disconnects.contains(2, 2_900)).isTrue();
    }

    @Test
    void aDisconnectIsRecentForAMoment() {
        disconnects.add(2, 1_000);

        assertThat(disconnects.contains(2, 1_000 + RecentDisconnects.FRESH_MS - 1))
                .isTrue();
        assertThat(disconnects.contains(2, 1_000 + RecentDisconnects.FRESH_MS)).isFalse();
        assertThat(disconnects.contains(3, 1_000)).isFalse();
    }

    @Test
    void thereAreRecentDisconnectsUntilTheLastOneIsOld() {
        assertThat(disconnects.containsAny(1_000)).isFalse();
        disconnects.add(2, 1_000);
        disconnects.add(3, 1_200);

        assertThat(disconnects.containsAny(1_200 + RecentDisconnects.FRESH_MS - 1))
                .isTrue();
        assertThat(disconnects.containsAny(1_200 + RecentDisconnects.FRESH_MS)).isFalse();
    }

    @Test
    void aNodeThatAcceptsAConnectionIsForgotten() {
        disconnects.add(2, 1_000);
        disconnects.clear(2);

        assertThat(disconnects.contains(2, 1_001)).isFalse();
    }

    @Test
    void repeatedDisconnectsCountFromTheFirst() {
        disconnects.add(2, 1_000);
        disconnects.add(2, 1_400);

        assertThat(disconnects.contains(2, 1_000 + RecentDisconnects.FRESH_MS)).isFalse();
    }
}
