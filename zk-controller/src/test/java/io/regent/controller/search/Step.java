package io.regent.controller.search;

/**
 * Something that an operator, a client or a machine does. Controllers and brokers have reacted to a step before the next one begins,
 * but followers copy records only in a step of their own, and sessions last until a step ends them.
 *
 * @param node the node that it happens to, or 0
 */
record Step(Kind kind, int node) implements SharedCluster.Action {

    enum Kind {
        WRITE(false, "write a record, with acks=all if the leader accepts that and else with acks=1"),
        FETCH(false, "let broker %d catch up"),
        START(false, "start node %d, and wait until it has registered"),
        RESUME(false, "resume node %d (SIGCONT)"),
        RECONNECT(false, "let the other nodes reach node %d again"),
        KILL(true, "kill node %d (SIGKILL)"),
        STOP(true, "stop node %d cleanly"),
        PAUSE(true, "pause node %d (SIGSTOP)"),
        CUT(true, "cut node %d off from the other nodes, but not from clients and ZooKeeper"),
        LOSE_TAIL(true, "remove the last record from the log of broker %d"),
        EMPTY_DISK(true, "empty the disk of broker %d"),
        END_SESSION(true, "wait until the session of node %d has ended"),
        WAIT(true, "wait longer than any timer"),
        MOVE_CONTROLLER(true, "make node %d the controller"),
        ELECT_PREFERRED(true, "elect the preferred leader"),
        CHANGE_MIN_ISR(true, "change min.insync.replicas, from 1 to 2 or from 2 to 1"),
        CUT_POWER(true, "kill all nodes and ZooKeeper at once, and start ZooKeeper"),
        STOP_ALL(true, "stop ZooKeeper, stop all nodes cleanly, and start ZooKeeper"),
        STALL_ZOOKEEPER(true, "stall ZooKeeper until all sessions have ended");

        private final boolean isFault;
        private final String text;

        Kind(boolean isFault, String text) {
            this.isFault = isFault;
            this.text = text;
        }

        /** Only faults count towards the depth of a search. */
        boolean isFault() {
            return isFault;
        }

        boolean concernsOneNode() {
            return text.contains("%d");
        }
    }

    @Override
    public void accept(Cluster cluster, Choices choices) {
        cluster.apply(this, choices);
    }

    @Override
    public String toString() {
        return kind.text.replace("%d", Integer.toString(node));
    }
}
