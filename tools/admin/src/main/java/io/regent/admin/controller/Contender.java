package io.regent.admin.controller;

import io.regent.admin.connect.Background;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.broker.api.report.HealthReport;
import java.util.List;
import java.util.Optional;

/**
 * A registered node, and whether it would become the controller.
 *
 * @param reason why it is in this state; empty for the controller and a standby
 */
public record Contender(int id, Kind kind, boolean isPreferred, State state, Optional<String> reason) {
    public enum Kind {
        REGENT_BROKER,
        REGENT_CONTROLLER,
        KAFKA_BROKER
    }

    /** The nodes that can take over are in the order in which a move chooses them. */
    public enum State {
        CONTROLLER,
        STANDBY,
        UNKNOWN,
        /** It replaces no working controller, but can win a vacant {@code /controller}. */
        UNFIT,
        WOULD_NOT_RUN,
        UNREACHABLE
    }

    Contender in(State next, String why) {
        return new Contender(id, kind, isPreferred, next, Optional.of(why));
    }

    /** Returns this standby as its own report shows it. Kafka's brokers send none, and always run. */
    Contender reporting(HealthReport report) {
        if (report.controllerObstacles().isEmpty()) {
            return isKafka() ? this : in(State.UNKNOWN, "it does not report its state");
        }
        List<String> codes = report.controllerObstacles().get();
        if (codes.contains(HealthReport.NO_CONTROLLER_ROLE)) {
            return in(State.WOULD_NOT_RUN, "its regent.node.roles lack the controller role");
        }
        return codes.isEmpty()
                ? this
                : in(State.UNFIT, String.join(", ", codes) + "; run \"regent check\" on its host");
    }

    /** Returns this standby after the request for its report has failed. */
    Contender failing(Throwable failure) {
        return Background.isUnreachable(failure)
                ? in(State.UNREACHABLE, "this command cannot reach it: " + Background.reason(failure))
                : in(State.UNKNOWN, Background.reason(failure));
    }

    boolean isKafka() {
        return kind == Kind.KAFKA_BROKER;
    }

    boolean mayTakeOver() {
        return state == State.STANDBY || state == State.UNKNOWN;
    }

    String description() {
        String name = switch (kind) {
            case REGENT_BROKER -> "Regent broker";
            case REGENT_CONTROLLER -> "Regent controller-only";
            case KAFKA_BROKER -> "Kafka broker";
        };
        return isPreferred ? name + ", preferred" : name;
    }

    Document document() {
        return Document.of("id", id)
                .with("kind", JsonValues.word(kind))
                .with("preferred", isPreferred)
                .with("state", JsonValues.word(state))
                .with("reason", reason);
    }
}
