package io.regent.it;

import io.regent.cli.node.Signal;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Sequences of failures in which an early verdict could cost acknowledged records, for three brokers of Regent or
 * Apache Kafka. Their times are part of the failures; no check depends on them.
 *
 * <p>One thread. Each sequence leaves all brokers running, unless it says otherwise.
 *
 * @param topicConfig for topics that need two replicas in sync; empty if that is the brokers' default
 */
record FailureSequences(ItCluster cluster, Map<String, String> topicConfig) {
    static final Map<String, String> TWO_IN_SYNC = Map.of("min.insync.replicas", "2");
    static final int RECORDS = 1_000;

    /** The brokers' setting with which {@link #replicasPauseInTurn} ends before any session does. */
    static final Map<String, String> SHORT_LAG = Map.of("replica.lag.time.max.ms", "6000");

    private static final Duration BETWEEN_DEATHS = Duration.ofMillis(500);

    /** Length of the injected pause: above the silence timeout, and far below the session timeout. */
    private static final Duration PAUSE = Duration.ofSeconds(6);

    /** The leader, which is the controller if a broker is, is killed, loses its tail and starts again at once. */
    NumberedTopic leaderReturnsAtOnceWithoutItsTail() throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        NumberedTopic topic = written(brokers);
        cluster.kill(brokers.getFirst());
        cluster.cutUnflushedTails(brokers.getFirst());
        cluster.startSupervised(brokers.getFirst());
        return topic;
    }

    /** The brokers die from the last to the first, which leads and loses its tail. None is started again. */
    NumberedTopic dieInTurn(List<Integer> brokers) throws Exception {
        NumberedTopic topic = written(brokers);
        for (int follower : brokers.subList(1, brokers.size()).reversed()) {
            cluster.kill(follower);
            Thread.sleep(BETWEEN_DEATHS);
        }
        cluster.kill(brokers.getFirst());
        cluster.cutUnflushedTails(brokers.getFirst());
        return topic;
    }

    /** As {@link #dieInTurn}; then the whole replicas return, and after them the damaged one. */
    NumberedTopic dieInTurnAndTheDamagedReturnsLast() throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        NumberedTopic topic = dieInTurn(brokers);
        cluster.startSupervised(brokers.get(1), brokers.get(2));
        cluster.startSupervised(brokers.getFirst());
        return topic;
    }

    /** With unclean elections allowed, the follower pauses and misses all records; then the leader pauses instead. */
    NumberedTopic replicasPauseInTurn() throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        int follower = brokers.get(1);
        int leader = brokers.get(2);
        NumberedTopic topic = new NumberedTopic(
                cluster,
                List.of(leader, follower),
                Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1"));
        cluster.signal(follower, Signal.STOP);
        try {
            // Silence leaves two members in the ISR, so the leader has to remove the follower for its lag.
            topic.offerTo(leader);
            topic.awaitIsrSize(1);
            topic.write(RECORDS);
            cluster.signal(leader, Signal.STOP);
            cluster.signal(follower, Signal.CONT);
            Thread.sleep(PAUSE);
        } finally {
            cluster.signal(follower, Signal.CONT);
            cluster.signal(leader, Signal.CONT);
        }
        return topic;
    }

    private NumberedTopic written(List<Integer> replicas) throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, replicas, topicConfig);
        topic.write(RECORDS);
        return topic;
    }
}
