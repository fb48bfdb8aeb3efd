package io.regent.controller.election;

import io.regent.controller.core.decision.Term;

/** What this node is with respect to {@code /controller}. {@link Election} lists the transitions. */
public sealed interface Role {
    record NoSession() implements Role {}

    /** The node wants {@code /controller}. */
    sealed interface Contender extends Role {}

    /** A timer starts the next race. If the node yields because of a cut, the end of that cut starts it too. */
    record Waiting(boolean yieldsForCut) implements Contender {}

    /** The node's transaction is on its way to ZooKeeper. */
    record Racing() implements Contender {}

    /** The node leaves {@code /controller} to others. */
    sealed interface Standby extends Role {}

    record Following() implements Standby {}

    /** The node has skipped a race because the witnesses report it as silent. */
    record Abstaining() implements Standby {}

    /** The node holds {@code /controller}. */
    sealed interface InTerm extends Role {
        Term term();
    }

    record Loading(Term term) implements InTerm {}

    record Active(Term term) implements InTerm {}

    record Closed() implements Role {}
}
