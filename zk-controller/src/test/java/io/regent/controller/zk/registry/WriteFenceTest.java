package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteFenceTest {

    private final AtomicInteger renewals = new AtomicInteger();
    private final WriteFence fence = new WriteFence(renewals::incrementAndGet);

    @BeforeEach
    void register() {
        fence.registered(10);
    }

    @Test
    void aFirstStartIsNotFenced() {
        fence.suspected(false);
        assertThat(fence.trusts(10)).isTrue();
        assertThat(renewals).hasValue(0);
    }

    @Test
    void afterALostRegistrationOnlyRolesOfTheNextOneCount() {
        fence.lost();
        assertThat(fence.trusts(10)).isFalse();
        assertThat(fence.trusts(15))
                .as("a registration that was made and removed unseen")
                .isFalse();
        fence.registered(20);
        assertThat(fence.trusts(15)).isFalse();
        assertThat(fence.trusts(20)).isTrue();
    }

    @Test
    void aNewRegistrationDoesNotOpenTheFenceWhileReportsStand() {
        fence.suspected(true);
        fence.lost();
        fence.registered(20);
        assertThat(fence.trusts(20)).isFalse();
        assertThat(renewals).hasValue(0);
    }

    @Test
    void whenReportsAreWithdrawnTheBrokerRegistersAgainAndWaitsForItsRoles() {
        fence.suspected(true);
        fence.suspected(false);
        assertThat(renewals).hasValue(1);
        assertThat(fence.trusts(10)).isFalse();
        fence.registered(20);
        assertThat(fence.trusts(10)).isFalse();
        assertThat(fence.trusts(20)).isTrue();
    }

    @Test
    void theFenceOpensWithALowerEpochAfterZooKeeperWasRestored() {
        fence.lost();
        fence.registered(5);
        assertThat(fence.trusts(5)).isTrue();
    }
}
