package io.regent.controller.loop.port;

/** Runs a task on the loop's thread after a delay, unless the term or the phase that scheduled it is over by then. */
public interface Delays {
    void after(long delayMs, Runnable task);
}
