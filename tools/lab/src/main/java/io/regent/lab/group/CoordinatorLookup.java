package io.regent.lab.group;

import com.google.common.base.Splitter;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.lab.node.KafkaClients;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Finds the coordinator of a group. Each attempt asks another broker, so that a failed one delays only one attempt. One
 * thread.
 */
public final class CoordinatorLookup {
    private static final int TIMEOUT_MS = 2_000;

    private final KafkaClients clients;
    private final String group;
    private final LinkedHashSet<String> addresses;

    public CoordinatorLookup(KafkaClients clients, String group) {
        this.clients = clients;
        this.group = group;
        this.addresses = new LinkedHashSet<>(Splitter.on(',').trimResults().splitToList(clients.bootstrap()));
    }

    /**
     * Empty if the broker does not respond, or knows no coordinator at present.
     *
     * @throws CommandFailure if the broker refuses
     */
    public Optional<Node> find() {
        String address = addresses.getFirst();
        addresses.addLast(address);
        try (BrokerProbe broker = clients.probe(Utils.getHost(address), Utils.getPort(address), TIMEOUT_MS)) {
            broker.metadata(List.of())
                    .brokers()
                    .forEach(node -> addresses.add(Utils.formatAddress(node.host(), node.port())));
            var request = new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setKey(group));
            var found = broker.send(request, FindCoordinatorResponse.class)
                    .coordinators()
                    .getFirst();
            Errors.forCode(found.errorCode()).maybeThrow();
            return Optional.of(new Node(found.nodeId(), found.host(), found.port()));
        } catch (IOException | RetriableException e) {
            return Optional.empty();
        } catch (ApiException e) {
            throw new CommandFailure("cannot find the coordinator of group " + group + ": " + e.getMessage(), e);
        }
    }
}
