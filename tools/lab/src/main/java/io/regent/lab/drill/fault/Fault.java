package io.regent.lab.drill.fault;

import java.util.Set;

/**
 * One kind of fault: what it does, how it is undone, and what should happen meanwhile.
 *
 * <p>Immutable. Only the drill's thread calls {@link #strike} and {@link #undo}.
 */
public interface Fault {
    /** What clients notice of the victim. */
    enum Effect {
        /** Clients notice only that leaders change. */
        NONE,
        /** The victim closes its connections. */
        DEATH,
        /**
         * The victim's connections stay open, and it does not respond. Each request to it waits for the client's own
         * timeout.
         */
        SILENCE
    }

    /** The name on the command line. */
    String name();

    Set<Need> needs();

    /** The default number of rounds. */
    default int rounds() {
        return 1;
    }

    /** The number of brokers that this fault takes down. */
    default int victims() {
        return 1;
    }

    Effect effect();

    /**
     * The heading of a round.
     *
     * @param victim the broker and its roles
     */
    String title(String victim);

    /** What should happen, and by which rule. Pure. */
    Expectation expected(Situation before);

    /** Injects the fault. */
    void strike(Scene scene);

    /** Undoes the fault and waits until all replicas are in sync again. Returns false on timeout. */
    boolean undo(Scene scene);

    /** How long the fault stays in place after all partitions accept writes again. */
    default long lastsMs() {
        return 500;
    }
}
