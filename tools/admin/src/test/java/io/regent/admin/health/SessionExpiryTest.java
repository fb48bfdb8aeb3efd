package io.regent.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.Incident;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionExpiryTest {
    private static final Step SUSPECTED = new Step(1_000, Stage.VERDICT, 2, 1);
    private static final Step ENDED = new Step(19_000, Stage.SESSION_ENDED, 2, 1);

    private static Optional<SessionExpiry> expiry(long nowMs, Step... steps) {
        return SessionExpiry.of(new Incident(1, List.of(steps), Map.of(), 0, List.of()), nowMs);
    }

    @Test
    void anExpiryCountsFromTheFaultAndStaysAfterTheReturn() {
        assertThat(expiry(60_000, SUSPECTED, ENDED)).contains(new SessionExpiry(2, 18_000));
        assertThat(expiry(60_000, SUSPECTED, ENDED, new Step(40_000, Stage.UNCLEAN_START, 2, 2)))
                .contains(new SessionExpiry(2, 18_000));
    }

    @Test
    void aRegistrationThatANewProcessMayHaveReplacedIsNoExpiry() {
        assertThat(expiry(19_050, SUSPECTED, ENDED)).isEmpty();
        assertThat(expiry(60_000, SUSPECTED, ENDED, new Step(19_100, Stage.UNCLEAN_START, 2, 2)))
                .isEmpty();
    }

    @Test
    void onlyTheSessionOfTheNodeThatIsStillSuspectedCounts() {
        assertThat(expiry(60_000, ENDED)).isEmpty();
        assertThat(expiry(60_000, SUSPECTED, new Step(19_000, Stage.SESSION_ENDED, 3, 1)))
                .isEmpty();
        assertThat(expiry(60_000, SUSPECTED, new Step(5_000, Stage.RESPONDS, 2, 1), ENDED))
                .isEmpty();
    }
}
