package io.regent.broker.api.controller;

import io.regent.broker.protocol.ErrorResponses;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.TopicId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Converts the controller's faults and topic ids to the types of kafka-clients, and back. Pure functions. */
public final class ControllerTypes {
    private ControllerTypes() {}

    public static Errors error(ErrorCode fault) {
        return Errors.forCode(fault.code());
    }

    /** The error message as in responses: null without an error. */
    public static String message(Outcome outcome) {
        if (outcome.isOk()) {
            return null;
        }
        return outcome.message().isEmpty()
                ? error(outcome.error()).message()
                : ErrorResponses.shortened(outcome.message());
    }

    public static Uuid uuid(TopicId id) {
        return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
    }

    public static TopicId topicId(Uuid id) {
        return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
