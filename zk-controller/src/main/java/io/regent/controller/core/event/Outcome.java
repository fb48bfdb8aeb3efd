package io.regent.controller.core.event;

/**
 * The result for one item of a request.
 *
 * @param error {@link ErrorCode#NONE} when it succeeded
 * @param message what was wrong, for a person; empty when it succeeded
 */
public record Outcome(ErrorCode error, String message) {

    /** Success. */
    public static final Outcome OK = new Outcome(ErrorCode.NONE, "");

    /** A refusal. */
    public static Outcome refused(ErrorCode error, String message) {
        return new Outcome(error, message);
    }

    public boolean isOk() {
        return error == ErrorCode.NONE;
    }
}
