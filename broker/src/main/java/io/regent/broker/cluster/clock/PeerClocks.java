package io.regent.broker.cluster.clock;

import io.regent.broker.api.report.TimeOfDayTag;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.clock.RemoteTime.Now;
import io.regent.broker.metadata.MetadataCache;
import io.regent.metadata.BrokerRegistration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.utils.Time;

/**
 * Asks other brokers for their time of day. Its calls block, and it keeps no connection open.
 *
 * <p>A broker tells its time to the client software {@code regent-clock}, in a tagged field of ApiVersions. Each step
 * of the login may take three seconds. If logins are always slower, the node gets no sample, and warns of that.
 */
public record PeerClocks(BrokerRegistration self, boolean isBroker, OutgoingSecurity security, MetadataCache metadata) {
    static final int MAX_ASKED = 5;
    private static final int TIMEOUT_MS = 3_000;

    interface Query {
        /** Returns empty if the broker responds, but does not tell its time. */
        Optional<Long> timeOf(Node broker) throws IOException;
    }

    /** Brokers with replicas count even while they are away, since they will adopt what this one has deleted. */
    boolean areExpected() {
        return isBroker && metadata.mayHaveReplicasBeside(self.id());
    }

    UnaryOperator<ClockSource> sample(List<BrokerRegistration> registered, Supplier<Now> now) {
        List<BrokerRegistration> shuffled = new ArrayList<>(registered);
        Collections.shuffle(shuffled);
        List<Node> others = shuffled.stream()
                .filter(broker -> broker.id() != self.id())
                // This finds the few brokers of Regent among many of Kafka.
                .sorted(Comparator.comparing(broker -> !broker.fencesItself()))
                .flatMap(broker -> address(broker).stream())
                .toList();
        String ownHost = address(self).map(Node::host).orElse("");
        return askEach(witnesses(others, ownHost), ownHost, this::ask, now).orElseGet(() -> {
            String absent = namesOfAbsent(others);
            return source -> others.isEmpty() && !areExpected()
                    ? source.withoutClock(new ClockSource.Alone(), now.get())
                    : source.awaiting(absent, now.get());
        });
    }

    private String namesOfAbsent(List<Node> registered) {
        var partitions = metadata.current().topics().stream().flatMap(topic -> topic.partitions());
        var ids = Stream.concat(registered.stream().map(Node::id), partitions.flatMap(p -> p.replicas().stream()));
        var names = ids.filter(id -> id != self.id()).distinct().sorted().map(id -> "broker " + id);
        return names.reduce((first, next) -> first + " or " + next).orElse("another broker");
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

    /** Asks until a broker confirms this node's time. The result is empty if none responds. */
    static Optional<UnaryOperator<ClockSource>> askEach(List<Node> all, String host, Query query, Supplier<Now> now) {
        List<RemoteTime> times = new ArrayList<>();
        int failures = 0;
        for (int i = 0; i < all.size() && times.stream().noneMatch(time -> time.confirms(now.get())); i++) {
            Node broker = all.get(i);
            String name = "broker " + broker.id();
            // A loopback address names no machine, since it may lead to a container or a tunnel.
            String place = broker.host().matches("localhost|127\\..*|::1") ? name : broker.host();
            String machine = place.equals(host) ? RemoteTime.OWN_MACHINE : place;
            Now sent = now.get();
            try {
                query.timeOf(broker).ifPresent(ms -> times.add(RemoteTime.sampled(name, machine, ms, sent, now.get())));
            } catch (IOException e) {
                failures++;
            }
        }
        UnaryOperator<ClockSource> transition = source -> times.isEmpty()
                ? source.withoutClock(new ClockSource.Silent(), now.get())
                : source.sampled(times, now.get());
        return failures == all.size() ? Optional.empty() : Optional.of(transition);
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
