package io.regent.broker.cluster;

import io.regent.broker.api.routing.TimeOfDayTag;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.ComparedClock.Sample;
import io.regent.metadata.BrokerRegistration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.utils.Time;

/** Asks other brokers for their time of day. Its calls block, and it keeps no connection open. */
public final class PeerClocks {
    static final int MAX_ASKED = 5;
    private static final int TIMEOUT_MS = 3_000;

    interface Query {
        /** Returns empty if the broker responds, but does not tell its time. */
        Optional<Long> timeOf(Node broker) throws IOException;
    }

    private final BrokerRegistration self;
    private final OutgoingSecurity security;
    private final BooleanSupplier areExpected;
    private volatile boolean tellNoTime;

    /**
     * @param areExpected whether other brokers may have replicas, and so are worth waiting for if none is registered
     */
    public PeerClocks(BrokerRegistration self, OutgoingSecurity security, BooleanSupplier areExpected) {
        this.self = self;
        this.security = security;
        this.areExpected = areExpected;
    }

    boolean areExpected() {
        return areExpected.getAsBoolean();
    }

    /** Whether the last responses came only from brokers that never tell their time, such as Kafka's. */
    boolean tellNoTime() {
        return tellNoTime;
    }

    /**
     * Returns empty if the cluster has no other clock.
     *
     * @throws UncheckedIOException if it may have other brokers, but none responds
     */
    Optional<Sample> sample(List<BrokerRegistration> registered) {
        List<BrokerRegistration> shuffled = new ArrayList<>(registered);
        Collections.shuffle(shuffled);
        List<Node> others = shuffled.stream()
                .filter(broker -> broker.id() != self.id())
                // This finds the few brokers of Regent among many of Kafka.
                .sorted(Comparator.comparing(broker -> !broker.fencesItself()))
                .flatMap(broker -> address(broker).stream())
                .toList();
        String ownHost = address(self).map(Node::host).orElse("");
        if (others.isEmpty() && areExpected()) {
            // When the others return, they adopt whatever this broker has deleted by its own clock.
            throw new UncheckedIOException(new IOException("no other broker is registered"));
        }
        Optional<Sample> sample = nearest(witnesses(others, ownHost), this::ask, System::currentTimeMillis);
        tellNoTime = sample.isEmpty() && !others.isEmpty();
        return sample;
    }

    private Optional<Node> address(BrokerRegistration broker) {
        return broker.endpoint(security.listener().value()).map(at -> new Node(broker.id(), at.host(), at.port()));
    }

    /** Brokers on this node's host probably share its clock, so they count only if there are no others. */
    static List<Node> witnesses(List<Node> others, String ownHost) {
        List<Node> remote =
                others.stream().filter(node -> !ownHost.equals(node.host())).toList();
        return (remote.isEmpty() ? others : remote).stream().limit(MAX_ASKED).toList();
    }

    /**
     * Returns the first time that agrees with this node's, or else the nearest, so that one wrong broker among several
     * holds nothing up. The result is empty if no broker tells its time.
     *
     * @throws UncheckedIOException if there are brokers, but none responds
     */
    static Optional<Sample> nearest(List<Node> brokers, Query query, LongSupplier ownMs) {
        Optional<Sample> nearest = Optional.empty();
        long leastMs = Long.MAX_VALUE;
        int failures = 0;
        for (Node broker : brokers) {
            try {
                Optional<Long> time = query.timeOf(broker);
                long distanceMs =
                        time.map(ms -> Math.abs(ms - ownMs.getAsLong())).orElse(Long.MAX_VALUE);
                if (distanceMs < leastMs) {
                    leastMs = distanceMs;
                    nearest = time.map(ms -> new Sample("broker " + broker.id(), ms));
                }
            } catch (IOException e) {
                if (++failures == brokers.size()) {
                    throw new UncheckedIOException(e);
                }
            }
            if (leastMs <= RemoteTime.TOLERANCE_MS) {
                break;
            }
        }
        return nearest;
    }

    private Optional<Long> ask(Node broker) throws IOException {
        try (var sender = new BlockingSender("broker-" + self.id() + "-clock", security, TIMEOUT_MS, Time.SYSTEM)) {
            var response =
                    (ApiVersionsResponse) sender.send(broker, TimeOfDayTag.request(), BlockingSender.Interruption.NONE)
                            .responseBody();
            return TimeOfDayTag.in(response.data());
        }
    }
}
