package io.regent.admin.health;

import io.regent.metadata.Incident;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import java.util.Optional;

/**
 * The end of the ZooKeeper session of the suspected node that caused an incident. Kafka notices a failure only then.
 *
 * @param afterMs the time since the incident began
 */
public record SessionExpiry(int node, long afterMs) {
    /** Returns empty if the session still lasts, or if the node returned before it expired. */
    public static Optional<SessionExpiry> of(Incident incident, long nowMs) {
        return Optional.of(incident.cause())
                .filter(cause -> cause.stage().isVerdict())
                .flatMap(incident::outcome)
                .filter(end -> end.stage() == Stage.SESSION_ENDED)
                // The same step is recorded if a new process replaces the registration. Its start then follows at once.
                .filter(end ->
                        incident.outcome(end).map(Step::atMs).orElse(nowMs) - end.atMs() > Incident.REGISTRATION_LAG_MS)
                .map(end -> new SessionExpiry(end.node(), end.atMs() - incident.beganMs()));
    }

    public String text() {
        return "The ZooKeeper session of node " + node + " ended after " + IncidentText.duration(afterMs)
                + ", which is when Kafka would have noticed.";
    }
}
