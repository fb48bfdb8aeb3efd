package io.regent.controller.membership;

/** What the witnesses' reports mean for another node. A verdict never becomes milder before it ends. */
enum Standing {
    HEARD,
    UNREACHABLE,
    SUSPECTED,
    UNREACHABLE_THEN_SUSPECTED;

    /** The next standing of a node that the witnesses report. */
    Standing reported(boolean mayBeSuspected) {
        return switch (this) {
            case HEARD -> mayBeSuspected ? SUSPECTED : UNREACHABLE;
            case UNREACHABLE -> mayBeSuspected ? UNREACHABLE_THEN_SUSPECTED : this;
            case SUSPECTED, UNREACHABLE_THEN_SUSPECTED -> this;
        };
    }

    boolean isSuspected() {
        return this == SUSPECTED || this == UNREACHABLE_THEN_SUSPECTED;
    }

    boolean isUnreachable() {
        return this == UNREACHABLE || this == UNREACHABLE_THEN_SUSPECTED;
    }
}
