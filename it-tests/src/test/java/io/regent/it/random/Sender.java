package io.regent.it.random;

import java.util.Optional;

/** A client that writes. Any thread may call these methods. */
interface Sender extends Client {
    /** A paused sender begins no new sends, but finishes those under way. */
    void setPaused(boolean paused);

    /** Describes what a paused sender still waits for. */
    Optional<String> unfinished();
}
