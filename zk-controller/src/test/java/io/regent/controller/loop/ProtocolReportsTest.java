package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.event.Event;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.ProtocolLevel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the brokers' protocol versions reach the core. */
class ProtocolReportsTest extends PeerFixture {

    private final Map<Long, CompletableFuture<String>> versionsByEpoch = new HashMap<>();

    ProtocolReportsTest() {
        super(1);
    }

    @BeforeEach
    void addTwoBrokers() {
        link.surveyor = broker -> version(broker.epoch())
                .thenApply(version -> new BrokerSurvey(
                        broker,
                        Optional.empty(),
                        Map.of(),
                        BrokerSurvey.Permission.ALLOWED,
                        Map.of(BrokerSurvey.PROTOCOL_VERSION, version)));
        deliver(observed(1, 2, 3));
    }

    private CompletableFuture<String> version(long brokerEpoch) {
        return versionsByEpoch.computeIfAbsent(brokerEpoch, epoch -> new CompletableFuture<>());
    }

    private void report(long brokerEpoch, String version) {
        version(brokerEpoch).complete(version);
        run();
    }

    private Optional<ProtocolLevel> atTakeover() {
        return ((Event.ClusterLoaded) core.steps.getFirst()).protocol();
    }

    private List<ProtocolLevel> reported() {
        return core.steps.stream()
                .filter(Event.ProtocolObserved.class::isInstance)
                .map(event -> ((Event.ProtocolObserved) event).lowest())
                .toList();
    }

    @Test
    void aTermBeginsWithTheLowestVersion() {
        report(epochOf(2), "3.9-IV0");
        report(epochOf(3), "2.7-IV2");
        becomeActive();

        assertThat(atTakeover()).contains(ProtocolLevel.V2_7);
    }

    @Test
    void aTermDoesNotWaitForTheVersionsAndGetsTheLowestWhenAllAreKnown() {
        report(epochOf(2), "3.9-IV0");
        becomeActive();
        assertThat(atTakeover()).isEmpty();
        assertThat(reported()).isEmpty();

        report(epochOf(3), "3.1");
        assertThat(reported()).containsExactly(ProtocolLevel.V2_8);
    }

    @Test
    void aRestartedBrokerCountsWithItsNewVersionOnceItHasReportedIt() {
        report(epochOf(2), "3.9-IV0");
        report(epochOf(3), "2.6");
        becomeActive();

        deliver(new StoreEvent.BrokersObserved(List.of(broker(1, epochOf(1)), broker(2, epochOf(2)), broker(3, 200))));
        assertThat(reported()).isEmpty();

        report(200, "3.9-IV0");
        assertThat(reported()).containsExactly(ProtocolLevel.NEWEST);
    }
}
