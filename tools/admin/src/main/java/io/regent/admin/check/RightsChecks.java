package io.regent.admin.check;

import io.regent.controller.link.transport.BrokerTransport;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.RightsProbe;
import io.regent.controller.port.Right;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Whether the brokers would let this node, as the controller, read the ends of their logs and the space on their disks.
 */
final class RightsChecks {
    private RightsChecks() {}

    /**
     * Asks each broker about the topics of which it has replicas, since an ACL may concern a single topic. Blocks.
     *
     * @param brokers those that have the connector's listener
     */
    static List<Finding> of(
            List<BrokerRegistration> brokers, ClusterImage image, Connector connector, BrokerTransport transport) {
        SortedMap<Integer, CompletableFuture<Map<Right, SortedSet<String>>>> probes = new TreeMap<>();
        for (BrokerRegistration broker : brokers) {
            List<String> topics =
                    image.topicsOf(broker.id()).stream().map(TopicImage::name).toList();
            probes.put(
                    broker.id(),
                    RightsProbe.run(
                            transport.nextLoop(),
                            broker.id(),
                            connector.endpoint(broker).orElseThrow(),
                            topics));
        }
        List<Finding> findings = new ArrayList<>();
        Map<Right, SortedMap<Integer, SortedSet<String>>> denied = new EnumMap<>(Right.class);
        probes.forEach((id, probe) -> {
            try {
                probe.join()
                        .forEach((right, topics) -> denied.computeIfAbsent(right, same -> new TreeMap<>())
                                .put(id, topics));
            } catch (CompletionException e) {
                findings.add(Findings.notChecked(
                        "this node's rights to read the log ends and disks of broker " + id,
                        "the request failed (" + e.getCause().getMessage() + ")"));
            }
        });
        denied.forEach((right, byBroker) -> findings.add(missing(right, byBroker, connector.principal())));
        return findings;
    }

    private static Finding missing(
            Right right, SortedMap<Integer, SortedSet<String>> topicsByBroker, Optional<String> principal) {
        NavigableSet<String> topics = new TreeSet<>();
        topicsByBroker.values().forEach(topics::addAll);
        return Findings.ofNodes(
                "right-missing",
                Level.WARNING,
                topicsByBroker.keySet(),
                "This node is denied " + right.description() + (topics.isEmpty() ? "" : " " + Finding.some(topics))
                        + (topicsByBroker.size() == 1 ? " by broker " : " by brokers ")
                        + Finding.some(topicsByBroker.keySet()) + ". " + right.consequence(),
                right.remedy(principal));
    }
}
