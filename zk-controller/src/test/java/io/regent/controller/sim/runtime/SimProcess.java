package io.regent.controller.sim.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** An operating-system process. Its tasks wait while it is paused, and never run again once it is killed. */
public final class SimProcess {

    private enum State {
        RUNNING,
        PAUSED,
        DEAD
    }

    private final SimClock clock;
    private final Deque<Runnable> held = new ArrayDeque<>();
    private final List<Runnable> onDeath = new ArrayList<>();
    private State state = State.RUNNING;

    public SimProcess(SimClock clock) {
        this.clock = clock;
    }

    SimClock clock() {
        return clock;
    }

    public boolean isRunning() {
        return state == State.RUNNING;
    }

    public boolean isDead() {
        return state == State.DEAD;
    }

    public void after(long delayMs, Runnable task) {
        clock.after(delayMs, () -> run(task));
    }

    /** Runs the task now, or when the process runs again. */
    public void run(Runnable task) {
        switch (state) {
            case RUNNING -> task.run();
            case PAUSED -> held.add(task);
            case DEAD -> {}
        }
    }

    /** Adds what the operating system does when the process dies, such as closing its sockets. */
    public void onDeath(Runnable task) {
        onDeath.add(task);
    }

    public void pause() {
        if (state == State.RUNNING) {
            state = State.PAUSED;
        }
    }

    public void resume() {
        if (state == State.PAUSED) {
            state = State.RUNNING;
            while (!held.isEmpty()) {
                after(0, held.poll());
            }
        }
    }

    public void kill() {
        if (state != State.DEAD) {
            state = State.DEAD;
            held.clear();
            onDeath.forEach(Runnable::run);
        }
    }
}
