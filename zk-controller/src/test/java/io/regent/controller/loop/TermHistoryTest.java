package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.port.PeerWatch;
import io.regent.controller.status.TermHistory;
import org.junit.jupiter.api.Test;

class TermHistoryTest {

    private final TermHistory history = new TermHistory(500);

    @Test
    void aTermHasTheFirstTimeOfEachStageInTheirOrder() {
        history.elected(7, 1_000, 3);
        history.reached("loaded", 5);
        history.reached("decided", 1);
        history.reached("decided", 90);

        assertThat(history.terms()).hasSize(1);
        assertThat(history.terms().getFirst().epoch()).isEqualTo(7);
        assertThat(history.terms().getFirst().electedMs()).isEqualTo(1_500);
        assertThat(history.terms().getFirst().stagesMs().toString()).isEqualTo("{elected=3, loaded=5, decided=1}");
    }

    @Test
    void onlyTheLastOnesAreKept() {
        for (int epoch = 1; epoch <= TermHistory.KEPT + 10; epoch++) {
            history.elected(epoch, epoch, 1);
            history.died(
                    new PeerWatch.Dead(epoch, 1, PeerWatch.Sign.CLOSED_CONNECTIONS, "its connection closed"), epoch);
        }

        assertThat(history.terms()).hasSize(TermHistory.KEPT);
        assertThat(history.terms().getFirst().epoch()).isEqualTo(11);
        assertThat(history.deaths()).hasSize(TermHistory.KEPT);
        assertThat(history.deaths().getLast().brokerId()).isEqualTo(TermHistory.KEPT + 10);
        assertThat(history.deaths().getLast().noticedMs()).isEqualTo(500 + TermHistory.KEPT + 10);
    }
}
