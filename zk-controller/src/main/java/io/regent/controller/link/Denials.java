package io.regent.controller.link;

import io.regent.controller.core.event.Event;
import io.regent.controller.port.LinkEvent;
import io.regent.controller.port.Right;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LogEnd;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Warns of the queries that brokers deny, once for each broker and right, however often they are repeated. Any thread.
 */
final class Denials {

    private record Denial(int brokerId, Right right) {}

    private final Optional<String> principal;
    private final Consumer<String> warnings;
    private final Set<Denial> reported = ConcurrentHashMap.newKeySet();

    Denials(Optional<String> principal, Consumer<String> warnings) {
        this.principal = principal;
        this.warnings = warnings;
    }

    /** Looks for denials in a response that is on its way to the controller. */
    void inspect(LinkEvent event) {
        if (!(event instanceof LinkEvent.ResponseReceived received)) {
            return;
        }
        if (received.response() instanceof Event.SettingsReceived settings
                && settings.minIsr() == KnownBrokers.UNKNOWN_MIN_ISR) {
            denied(settings.brokerId(), Right.DESCRIBE_CONFIGS, "");
        } else if (received.response() instanceof Event.LogEndsReceived logs) {
            logs.ends().forEach((partition, end) -> {
                if (end.equals(LogEnd.DENIED)) {
                    denied(logs.brokerId(), Right.DESCRIBE_TOPICS, ", such as " + partition.topic());
                } else if (end.epoch() == LogEnd.EPOCH_NOT_REPORTED) {
                    denied(logs.brokerId(), Right.READ_TOPICS, ", such as " + partition.topic());
                }
            });
        }
    }

    void diskQueryFailed(int brokerId, Throwable failure) {
        if (Errors.maybeUnwrapException(failure) instanceof ClusterAuthorizationException) {
            denied(brokerId, Right.DESCRIBE_CLUSTER, "");
        }
    }

    /** Forgets all other brokers, so that one that returns is reported again. */
    void retain(Set<Integer> brokerIds) {
        reported.removeIf(denial -> !brokerIds.contains(denial.brokerId()));
    }

    private void denied(int brokerId, Right right, String example) {
        if (reported.add(new Denial(brokerId, right))) {
            warnings.accept("Broker " + brokerId + " denies this node " + right.description() + example + ". "
                    + right.consequence() + " " + right.remedy(principal));
        }
    }
}
