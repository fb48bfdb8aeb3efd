package io.regent.cli.client;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.cli.common.Units;
import io.regent.cli.operations.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * The brokers and partitions of a cluster, as one broker reports them. Immutable.
 *
 * @param live the ids of the brokers in the metadata
 * @param down the ids of the brokers that have replicas or belong to the local cluster, and are not in the metadata
 * @param unreachable why a live broker does not respond at its advertised address, by id
 */
record ClusterHealth(
        Optional<Integer> controller,
        List<Integer> live,
        SortedSet<Integer> down,
        SortedMap<Integer, String> unreachable,
        PartitionHealth partitions) {

    /** @throws CommandFailure if no broker responds */
    static ClusterHealth read(Destination destination, Duration timeout) {
        try (Contact contact = Contact.first(destination, timeout)) {
            MetadataResponse metadata = contact.metadata();
            Map<Node, CompletableFuture<Void>> probes = Maps.toMap(
                    metadata.brokers(),
                    broker -> Background.start(
                                    () -> Contact.open(Contact.addressOf(broker), destination.settings(), timeout))
                            .thenAccept(Contact::close)
                            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
            List<Integer> live =
                    metadata.brokers().stream().map(Node::id).sorted().toList();
            NavigableSet<Integer> down = new TreeSet<>();
            destination
                    .local()
                    .ifPresent(local -> down.addAll(local.state().brokerPorts().keySet()));
            metadata.topicMetadata()
                    .forEach(
                            topic -> topic.partitionMetadata().forEach(partition -> down.addAll(partition.replicaIds)));
            live.forEach(down::remove);
            SortedMap<Integer, String> unreachable = new TreeMap<>();
            probes.forEach((broker, probe) -> Background.failureOf(probe)
                    .ifPresent(
                            reason -> unreachable.put(broker.id(), Contact.addressOf(broker) + " (" + reason + ")")));
            PartitionHealth partitions = PartitionHealth.read(
                    contact, metadata.topicMetadata(), Sets.difference(Set.copyOf(live), unreachable.keySet()));
            return new ClusterHealth(
                    Optional.ofNullable(metadata.controller()).map(Node::id), live, down, unreachable, partitions);
        }
    }

    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (controller.isEmpty()) {
            problems.add("there is no active controller");
        }
        if (!down.isEmpty()) {
            problems.add(Output.brokers(down) + (down.size() == 1 ? " is" : " are") + " down");
        }
        unreachable.forEach(
                (id, reason) -> problems.add("cannot reach broker " + id + " at its advertised address " + reason));
        problems.addAll(partitions.problems());
        return problems;
    }

    String summary() {
        return Units.count(live.size(), "live broker") + ", "
                + controller.map(id -> "controller " + id).orElse("no controller") + ", "
                + Units.count(partitions.total(), "partition");
    }

    Map<String, Object> brokers() {
        return ImmutableMap.of("live", live, "down", down, "unreachable", unreachable.keySet());
    }
}
