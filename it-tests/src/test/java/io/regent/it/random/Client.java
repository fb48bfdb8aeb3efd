package io.regent.it.random;

import java.io.Closeable;

/** A writer, a reader or a watch. {@link ClientThreads} calls both methods on one thread. */
interface Client extends Closeable {
    /**
     * Does a small piece of work. Whatever it throws is a violation.
     *
     * @return the pause before the next step, in milliseconds
     */
    int step() throws Exception;
}
