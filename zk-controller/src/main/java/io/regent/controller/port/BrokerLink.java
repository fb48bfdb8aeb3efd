package io.regent.controller.port;

import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PartitionId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The loop's port to the brokers. Every call returns at once, however many brokers are slow or dead; outcomes are
 * delivered as {@link LinkEvent}s.
 */
public interface BrokerLink extends AutoCloseable {

    /** Starts delivering events. Called once, before any other call. */
    void start(Consumer<LinkEvent> listener);

    /**
     * Sets all nodes that are not gone, whether or not this node is the controller.
     *
     * @param mayBecomeController whether connections are to be logged in before a term needs them
     */
    default void nodesObserved(Collection<BrokerRegistration> nodes, boolean mayBecomeController) {}

    /**
     * Sets the live brokers. Nothing more is sent to brokers that are neither live nor suspected. A broker with a new
     * broker epoch starts with an empty queue.
     */
    void setLiveBrokers(Term term, Collection<BrokerRegistration> live);

    /**
     * Sets the suspected brokers, with effect from the next {@link #setLiveBrokers}. Their channels stay, with
     * everything that is unsent, and get further announcements; nobody waits for their responses.
     *
     * @param suspected the last known registration of each
     */
    void setSuspectedBrokers(Term term, Collection<BrokerRegistration> suspected);

    /**
     * Queries a live broker, and repeats the query until the broker responds or its registration is gone. The response
     * is a {@link LinkEvent.ResponseReceived}.
     */
    void query(Term term, BrokerQuery query);

    /** Whether the broker has a listener to which the controller can connect. */
    default boolean hasUsableListener(BrokerRegistration broker) {
        return true;
    }

    /**
     * Asks the broker what a controller must know about it, whether or not this node is the controller. The future
     * never fails, and completes on any thread.
     */
    default CompletableFuture<BrokerSurvey> survey(BrokerRegistration broker) {
        return CompletableFuture.completedFuture(BrokerSurvey.blank(broker));
    }

    /**
     * Asks a broker for its free space and the sizes of its logs. The future fails if the broker cannot be reached or
     * refuses, and completes on any thread. Any thread.
     *
     * @param partitions the partitions whose sizes are wanted; empty for all
     */
    default CompletableFuture<BrokerDisks> disks(BrokerRegistration broker, Optional<List<PartitionId>> partitions) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this link reads no sizes"));
    }

    /** The principal as which brokers know this node; empty if unknown. */
    default Optional<String> principal() {
        return Optional.empty();
    }

    /** The brokers that currently refuse this node's certificate, login or requests. */
    default Set<Integer> refusingBrokers() {
        return Set.of();
    }

    /** Whether requests can be sent to the broker now; false if unknown. */
    default boolean isConnected(int brokerId) {
        return false;
    }

    /** The live and suspected brokers to which this term has no connection that they have responded on. */
    default Set<Integer> unreachedBrokers() {
        return Set.of();
    }

    /**
     * Sends each broker its part of the announcements, after any earlier announcements. A request is repeated until the
     * broker responds or is gone.
     */
    void announce(Term term, Announcements announcements);

    /**
     * Requests one {@link LinkEvent.CaughtUp}, when the broker has responded to all announcements or no response can be
     * expected. The next call for this broker must wait for that event.
     *
     * @param checksStandby whether the broker is then asked about its standby coordinators
     * @return false if there is nothing to wait for, in which case no event follows
     */
    default boolean reportWhenCaughtUp(Term term, int brokerId, boolean checksStandby) {
        return false;
    }

    /**
     * Whether a broker may understand a {@link HandoverQuestion}: it is Regent's, and its ApiVersions response has not
     * shown otherwise. That includes a broker to which the term has no connection yet.
     */
    default boolean mayAskLeader(BrokerRegistration broker) {
        return false;
    }

    /**
     * Sends a question to a leader, after the announcements that are queued for it, and without delaying later ones.
     * Questions to one broker keep their order. Each is followed by at most one {@link LinkEvent.LeaderReported} with
     * its id, which is empty if the broker has no connection or refuses.
     */
    default void askLeader(Term term, int brokerId, long questionId, HandoverQuestion question) {}

    /** Discards everything that is unsent: the term is over. */
    void endTerm();

    /** Closes all connections. */
    @Override
    void close();
}
