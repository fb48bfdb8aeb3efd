package io.regent.controller.loop;

/** Runs a task on the loop's thread after a delay. The tasks of a term are dropped when it ends. */
interface Delays {
    void after(long delayMs, Runnable task);
}
