package io.regent.it.random;

/** One line of the history, what it does, and the time until the next step. */
record Step(String description, int pauseMs, Action action) {
    interface Action {
        void applyTo(Run run) throws Exception;
    }
}
