package io.regent.migration;

import com.google.common.collect.Maps;
import io.regent.admin.common.Units;
import io.regent.admin.connect.Background;
import io.regent.admin.disk.BrokerProperties;
import io.regent.admin.inventory.ClientText;
import io.regent.admin.reading.BrokerClients;
import io.regent.admin.reading.BrokerClients.Unknown;
import io.regent.admin.reading.ClusterClients;
import io.regent.admin.reading.SeenClient;
import io.regent.broker.BrokerConfig;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.utils.Time;

/**
 * Finds the clients that Kafka 4 will refuse. It only warns, since a client may have been replaced since. Stateless.
 */
public final class ClientCheck {
    /** Enough for the first login of a JVM. All brokers are asked at once. */
    private static final int TIMEOUT_MS = 10_000;

    private ClientCheck() {}

    /** Asks the brokers on the inter-broker listener, with the login of the broker whose properties these are. */
    public static ClusterClients read(BrokerProperties old, ClusterImage image) {
        Map<Integer, BrokerClients> live = new HashMap<>();
        image.brokers().keySet().forEach(id -> live.put(id, Unknown.UNSUPPORTED));
        Map<Integer, BrokerRegistration> regents =
                Maps.filterValues(image.brokers(), broker -> broker.tag().isPresent());
        if (!regents.isEmpty()) {
            live.putAll(ask(old, regents));
        }
        Set<Integer> withReplicas = new HashSet<>();
        image.topics().forEach(topic -> withReplicas.addAll(topic.brokers()));
        return ClusterClients.of(live, withReplicas);
    }

    private static Map<Integer, BrokerClients> ask(BrokerProperties old, Map<Integer, BrokerRegistration> brokers) {
        try (OutgoingSecurity security = OutgoingSecurity.of(BrokerConfig.fromMap(old.given()))) {
            var calls = Maps.toMap(
                    brokers.keySet(),
                    id -> Background.start(() -> clientsOf(brokers.get(id), security))
                            .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            return Map.copyOf(Maps.transformValues(calls, BrokerClients::await));
        } catch (RuntimeException | LinkageError e) {
            // The file may need plug-ins of Kafka. The exception's message may quote a password.
            return Maps.toMap(
                    brokers.keySet(), id -> Unknown.failed("this command cannot connect with the broker's properties"));
        }
    }

    private static BrokerClients clientsOf(BrokerRegistration broker, OutgoingSecurity security) throws IOException {
        String listener = security.listener().value();
        Endpoint at = broker.endpoint(listener).orElseThrow(() -> new IOException("no listener " + listener));
        try (BlockingSender sender = new BlockingSender("regent-migrate", security, TIMEOUT_MS, Time.SYSTEM)) {
            var response = (ApiVersionsResponse) sender.send(
                            new Node(broker.id(), at.host(), at.port()),
                            BrokerClients.request(),
                            BlockingSender.Interruption.NONE)
                    .responseBody();
            return BrokerClients.in(response.data(), System.currentTimeMillis());
        }
    }

    public static void warn(ClusterClients clients, StepReport report) {
        clients.all().stream()
                .filter(SeenClient::isOutdated)
                .forEach(client -> report.add(Problem.CLIENT_OUTDATED, ClientText.outdated(client)));
        clients.brokers().forEach((id, broker) -> {
            if (broker instanceof BrokerClients.Listed listed
                    && listed.listing().droppedOutdated() > 0) {
                report.add(
                        Problem.CLIENT_OUTDATED,
                        Units.count(listed.listing().droppedOutdated(), "client") + " that broker " + id
                                + " had no room to remember");
            }
        });
        clients.unknown().forEach(brokers -> report.add(Problem.CLIENTS_UNKNOWN, brokers));
    }
}
