package io.regent.controller.link.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.controller.link.transport.Obstacle.Cause;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current {@link Obstacle} of each broker. An obstacle is logged once, however many connections meet it. Any
 * thread.
 */
public final class Obstacles {
    private static final Logger LOG = LoggerFactory.getLogger(Obstacles.class);

    @GuardedBy("this")
    private final Map<Integer, Obstacle> ofConnections = new HashMap<>();

    /**
     * The authorization failures. They are kept separately, since a successful connection does not show that they are
     * resolved.
     */
    @GuardedBy("this")
    private final Map<Integer, Obstacle> ofRequests = new HashMap<>();

    /** Returns the current obstacles by broker id. */
    public synchronized Map<Integer, Obstacle> current() {
        Map<Integer, Obstacle> all = new TreeMap<>(ofRequests);
        all.putAll(ofConnections);
        return all;
    }

    public long count(Cause cause) {
        return current().values().stream().filter(each -> each.cause() == cause).count();
    }

    public synchronized void met(int brokerId, Obstacle obstacle) {
        Obstacle known = (obstacle.cause() == Cause.AUTHORIZATION ? ofRequests : ofConnections).put(brokerId, obstacle);
        // An unreachable broker is logged by the code that tried to connect.
        if (obstacle.cause() != Cause.UNREACHABLE && (known == null || known.cause() != obstacle.cause())) {
            LOG.warn(
                    "Cannot send requests to broker {}: {}. It does not count as dead; retrying",
                    brokerId,
                    obstacle.detail());
        }
    }

    /** The broker's host has accepted a connection. */
    synchronized void reached(int brokerId) {
        ofConnections.computeIfPresent(brokerId, (id, known) -> known.cause() == Cause.UNREACHABLE ? null : known);
    }

    /** The broker has accepted this node's certificate and login on a new connection. */
    synchronized void admitted(int brokerId) {
        Optional.ofNullable(ofConnections.remove(brokerId))
                .ifPresent(known -> LOG.info("Connections to broker {} succeed again", brokerId));
    }

    /** The broker has accepted a request of the controller. */
    public synchronized void authorized(int brokerId) {
        Optional.ofNullable(ofRequests.remove(brokerId))
                .ifPresent(known -> LOG.info("Broker {} accepts this controller's requests again", brokerId));
    }

    /**
     * Forgets the authorization failures when a term ends. The node sends no more control requests, so it cannot learn
     * whether they would be accepted.
     */
    public synchronized void forgetAuthorization() {
        ofRequests.clear();
    }

    /** Forgets the obstacles of all brokers except these. */
    public synchronized void retain(Set<Integer> brokerIds) {
        ofConnections.keySet().retainAll(brokerIds);
        ofRequests.keySet().retainAll(brokerIds);
    }
}
