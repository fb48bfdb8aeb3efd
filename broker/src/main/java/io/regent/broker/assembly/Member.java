package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.BrokerMetrics;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.registration.BrokerIdentity;
import io.regent.broker.cluster.registration.LocalProcessEvidence;
import io.regent.broker.cluster.registration.NodeRegistration;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.network.RequestServer;
import io.regent.metadata.BrokerRegistration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.AppInfoParser;
import org.apache.kafka.common.utils.Time;

/**
 * This node as a member of its cluster. {@link ServingAssembly} registers it at the end of the start.
 *
 * @param name the name by which a health finding refers to this node
 * @param outgoing the security of connections to the inter-broker listeners of other nodes
 * @param control the security of requests from and to the controller; it is {@code outgoing} unless there is a control
 *     plane
 */
record Member(
        String name,
        ClusterConnection cluster,
        MetadataCache metadata,
        BrokerRegistration registration,
        NodeRegistration registrar,
        OutgoingSecurity outgoing,
        OutgoingSecurity control,
        BrokerMetrics metrics,
        InSyncProbe inSync) {

    /** Claims the log directories for this id, and prepares the registration. The server must have bound its ports. */
    static Member identify(
            int brokerId,
            BrokerConfig current,
            ShutdownStack parts,
            ClusterConnection cluster,
            RequestServer server,
            Storage storage,
            Metrics sensors) {
        storage.logs().claim(brokerId, cluster.clusterId());
        BrokerRegistration registration = BrokerIdentity.registration(brokerId, current, server::boundPort);
        BrokerMetrics metrics =
                parts.keep("broker metrics", new BrokerMetrics(cluster.clusterId(), cluster.connection()));
        String id = Integer.toString(brokerId);
        AppInfoParser.registerAppInfo("kafka.server", id, sensors, Time.SYSTEM.milliseconds());
        parts.push("app-info bean", () -> AppInfoParser.unregisterAppInfo("kafka.server", id, sensors));
        OutgoingSecurity outgoing = parts.keep("outgoing security", OutgoingSecurity.of(current));
        OutgoingSecurity control = current.controlPlaneListenerName()
                .map(name -> parts.keep("control plane security", OutgoingSecurity.of(current, name)))
                .orElse(outgoing);
        LocalProcessEvidence evidence = new LocalProcessEvidence(
                current.interBrokerListenerName().value(),
                server.boundAddress(current.interBrokerListenerName()),
                storage.logs().lockFiles());
        return new Member(
                (current.hasBrokerRole() ? "broker " : "node ") + brokerId,
                cluster,
                current.hasBrokerRole() ? new MetadataCache() : MetadataCache.ofControllerOnlyNode(),
                registration,
                new NodeRegistration(brokerId, current, cluster, evidence),
                outgoing,
                control,
                metrics,
                new InSyncProbe(metrics::state));
    }

    int id() {
        return registration.id();
    }

    /** Returns the security for each listener to which this node connects. */
    List<OutgoingSecurity> allOutgoing() {
        return Stream.of(outgoing, control).distinct().toList();
    }
}
