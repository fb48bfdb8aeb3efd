package io.regent.controller.search;

/**
 * Something that an operator, a client or a machine does. Controllers and brokers have reacted to a step before the
 * next one begins, but followers copy records only in a step of their own, and sessions last until a step ends them.
 *
 * @param node the node that it happens to, or 0
 */
record Step(Kind kind, int node) {

    enum Kind {
        WRITE(false, "write a record to broker %d"),
        FETCH(false, "let broker %d catch up"),
        START(false, "start node %d, and wait until it has registered"),
        REPORT(false, "wait for the verdict of silence on node %d"),
        RESUME(false, "resume node %d (SIGCONT)"),
        RECONNECT(false, "let the other nodes reach node %d again"),
        NOTICE_CUT(false, "let the leader notice that broker %d is cut off from it"),
        KILL(true, "kill node %d (SIGKILL)"),
        STOP(true, "stop node %d cleanly"),
        PAUSE(true, "pause node %d (SIGSTOP)"),
        CUT(true, "cut node %d off from the other nodes, but not from clients and ZooKeeper"),
        CUT_FROM_LEADER(true, "cut broker %d off from the present leader alone"),
        FLAP(true, "let broker %d be one that has hung repeatedly"),
        LOSE_TAIL(true, "remove the last record from the log of broker %d"),
        EMPTY_DISK(true, "empty the disk of broker %d"),
        FAIL_DIRECTORY(true, "let the partition's log directory on broker %d fail until it restarts"),
        DELETE_RECORDS(true, "delete the records below the high watermark"),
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

    /** Whether the step can happen now, and makes a difference. */
    boolean isPossibleIn(Cluster cluster, int maxRecords) {
        Setup setup = cluster.setup();
        Node target = cluster.node(Math.max(1, node));
        boolean isReplica = node <= setup.replicaCount();
        return switch (kind) {
            case WRITE -> cluster.recordCount() < maxRecords && target.leads();
            case FETCH -> cluster.follows(target) && !cluster.hasCaughtUp(target);
            case START -> target.isDown();
            case REPORT ->
                setup.hasWitnesses()
                        && target.status == Node.Status.PAUSED
                        && target.hasSession()
                        && !target.isPauseReported;
            case RESUME -> target.status == Node.Status.PAUSED;
            case RECONNECT -> (target.isCut || target.cutFrom > 0) && target.runs();
            case NOTICE_CUT ->
                cluster.leader()
                        .filter(leader -> leader.isRegent() && leader.id == target.cutFrom)
                        .isPresent();
            case CUT_FROM_LEADER -> hasSpareReplica(setup) && cluster.follows(target);
            case FLAP -> hasSpareReplica(setup) && isReplica && target.runs() && !target.isFlapping;
            case KILL -> !target.isDown();
            case STOP, PAUSE -> target.runs();
            case CUT ->
                isReplica
                        && (target.runs() || !target.hasSession())
                        && !target.isCut
                        && cluster.controller().owner() != node;
            case LOSE_TAIL -> target.status == Node.Status.KILLED && !target.log.isEmpty();
            case EMPTY_DISK -> target.isDown() && target.log.end() > 0;
            case FAIL_DIRECTORY -> isReplica && target.runs() && !target.hasFailedDirectory;
            case DELETE_RECORDS -> cluster.leader().isPresent();
            case END_SESSION -> target.silentSince > 0;
            case WAIT -> true;
            case MOVE_CONTROLLER -> target.runs() && !target.isCut && setup.mayBeController(node);
            case ELECT_PREFERRED ->
                cluster.state().leader() != 1 && cluster.state().isr().contains(1);
            case CHANGE_MIN_ISR -> setup.hasRights();
            case CUT_POWER -> !cluster.nodes().stream().allMatch(Node::isDown);
            case STOP_ALL, STALL_ZOOKEEPER ->
                cluster.nodes().stream().anyMatch(Node::runs)
                        && cluster.nodes().stream().allMatch(each -> each.runs() || each.isDown());
        };
    }

    /** With two replicas, leaders neither remove a silent follower nor keep one out. */
    private static boolean hasSpareReplica(Setup setup) {
        return setup.hasWitnesses() && setup.replicaCount() > 2;
    }

    @Override
    public String toString() {
        return kind.text.replace("%d", Integer.toString(node));
    }
}
