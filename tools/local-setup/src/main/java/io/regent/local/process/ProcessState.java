package io.regent.local.process;

/** The state of a node's process in the operating system. */
public enum ProcessState {
    RUNNING,
    /** Stopped by SIGSTOP: its sockets stay open, but it does not respond. */
    PAUSED,
    GONE;

    public boolean alive() {
        return this != GONE;
    }
}
