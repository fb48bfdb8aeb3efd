package io.regent.controller.election;

/**
 * Decides when a problem has lasted long enough for the controller to resign. It resigns once: if it is elected again
 * while the problem lasts, no other node wants the role, and a cluster is better off with a poor controller than with
 * none.
 */
final class Resignation {

    private final int checksInARow;
    private int failedChecks;
    private boolean resigned;

    Resignation(int checksInARow) {
        this.checksInARow = checksInARow;
    }

    /** Counts one check; true if the controller should resign now. */
    boolean isDue(boolean failed) {
        if (!failed) {
            startOver();
            return false;
        }
        if (resigned || ++failedChecks < checksInARow) {
            return false;
        }
        resigned = true;
        return true;
    }

    /** Another node may have appeared that wants the role, so one more resignation is allowed. */
    void allowAgain() {
        if (resigned) {
            startOver();
        }
    }

    void startOver() {
        failedChecks = 0;
        resigned = false;
    }
}
