package io.regent.local.process;

import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.util.List;

/**
 * Signals for a node's process. The shell sends them, as Java cannot send SIGSTOP and SIGCONT, and not every system has
 * a program {@code kill}.
 *
 * <p>Any thread. Refuses process ids below 2.
 */
public enum Signal {
    KILL,
    TERM,
    STOP,
    CONT;

    private static final long FIRST_ORDINARY_PID = 2;

    /**
     * Sends this signal, and returns when the system has accepted it.
     *
     * @throws CommandFailure when the process does not exist or belongs to another user
     */
    public void send(long pid) {
        if (pid < FIRST_ORDINARY_PID) {
            throw new CommandFailure("refusing to signal process " + pid);
        }
        if (this == KILL) {
            // Directly, without starting another program first: a drill's timeline begins at this moment.
            ProcessHandle.of(pid).ifPresentOrElse(ProcessHandle::destroyForcibly, () -> {
                throw new CommandFailure("process " + pid + " does not exist");
            });
            return;
        }
        try {
            List<String> kill = List.of("sh", "-c", "kill -" + name() + " " + pid);
            if (!Processes.run(kill, Processes.UTILITY_TIMEOUT).succeeded()) {
                throw new CommandFailure("cannot send SIG" + name() + " to process " + pid
                        + ": it has exited or belongs to another user");
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot send SIG" + name() + " to process " + pid + ": " + e.getMessage(), e);
        }
    }
}
