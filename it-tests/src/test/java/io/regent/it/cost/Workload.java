package io.regent.it.cost;

import com.google.common.collect.Iterators;
import java.util.Iterator;

/**
 * An operation whose cost is compared. Its area and its name select it.
 *
 * @param setUp is called once for each system
 */
record Workload(String name, SetUp setUp) {

    /** Prepares a broker. The cost of that is not measured. */
    @FunctionalInterface
    interface SetUp {
        Operation on(Broker broker) throws Exception;
    }

    /**
     * One or more requests, which are repeated on one thread. A faster system gets more repetitions, so an operation
     * must not make later ones dearer. It throws an exception if a request is refused.
     */
    @FunctionalInterface
    interface Operation {
        void run() throws Exception;

        /** Does unmeasured work before a slice, such as replacing a full topic. Returns whether it has done any. */
        default boolean prepare() throws Exception {
            return false;
        }

        /** An operation that runs the next of these each time. */
        static Operation inTurn(Operation... operations) {
            Iterator<Operation> next = Iterators.cycle(operations);
            return () -> next.next().run();
        }
    }
}
