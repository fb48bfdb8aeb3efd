package io.regent.controller.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.event.Event;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class DenialsTest {

    private final List<String> warnings = new ArrayList<>();
    private final Denials denials = new Denials(Optional.of("User:kafka"), warnings::add);

    private void settings(int brokerId, int minIsr) {
        denials.inspect(new LinkEvent.ResponseReceived(5, new Event.SettingsReceived(brokerId, 100, minIsr)));
    }

    private void logEnd(LogEnd end) {
        denials.inspect(new LinkEvent.ResponseReceived(
                5, new Event.LogEndsReceived(1, 100, 1, new TreeMap<>(Map.of(new PartitionId("orders", 0), end)))));
    }

    @Test
    void eachRightIsNamedOnceWithThePrincipalAndTheConsequence() {
        for (int i = 0; i < 2; i++) {
            settings(1, KnownBrokers.UNKNOWN_MIN_ISR);
            logEnd(LogEnd.DENIED);
            logEnd(new LogEnd(LogEnd.EPOCH_NOT_REPORTED, 40));
            denials.diskQueryFailed(1, new CompletionException(Errors.CLUSTER_AUTHORIZATION_FAILED.exception()));
        }
        assertThat(warnings)
                .allMatch(line -> line.startsWith("Broker 1 denies") && line.contains("User:kafka"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("DESCRIBE_CONFIGS on the cluster", "stays in the ISR"),
                        line -> assertThat(line).contains("DESCRIBE on topics, such as orders", "compares no logs"),
                        line -> assertThat(line).contains("READ on topics, such as orders", "leader epochs"),
                        line -> assertThat(line).contains("DESCRIBE on the cluster", "fill a disk"));
    }

    @Test
    void responsesAndOtherFailuresAreNoDenials() {
        settings(1, 1);
        logEnd(new LogEnd(-1, 0));
        denials.diskQueryFailed(1, new IOException("lost"));
        assertThat(warnings).isEmpty();
    }

    @Test
    void eachBrokerIsNamedAndOneThatWasGoneIsNamedAgain() {
        List.of(1, 2).forEach(id -> settings(id, KnownBrokers.UNKNOWN_MIN_ISR));
        denials.retain(Set.of(1));
        List.of(1, 2).forEach(id -> settings(id, KnownBrokers.UNKNOWN_MIN_ISR));
        assertThat(warnings)
                .map(line -> line.substring(0, line.indexOf(" denies")))
                .containsExactly("Broker 1", "Broker 2", "Broker 2");
    }
}
