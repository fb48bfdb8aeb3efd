package io.regent.admin.reading;

import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.cluster.insight.BrokerAccess;
import io.regent.broker.metadata.MetadataSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the cluster's metadata from a broker, as a client does, for a node that gets no announcements. */
final class MetadataSource implements Reading.Source<VisibleMetadata> {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataSource.class);

    /** Enough for a healthy ZooKeeper. Without one, the brokers that it named last are asked. */
    private static final long ZOOKEEPER_WAIT_MS = 200;

    private final BrokerAccess access;
    private final ListenerName listener;
    private final BrokerCalls brokers;
    private BrokerAccess.Registered registered = new BrokerAccess.Registered(List.of(), List.of());

    /** The broker that responded last; it is asked first. */
    private int preferred = -1;

    MetadataSource(BrokerAccess access, ListenerName listener, BrokerCalls brokers) {
        this.access = access;
        this.listener = listener;
        this.brokers = brokers;
    }

    @Override
    public Optional<VisibleMetadata> read() throws InterruptedException {
        try {
            registered = access.registered().get(ZOOKEEPER_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Cannot read the brokers from ZooKeeper; asking those that are known", e);
        }
        BrokerAccess.Registered expected = registered;
        Question<VisibleMetadata> question =
                new Question<>("metadata", expected.topics().size(), broker -> read(broker, expected));
        List<String> problems = new ArrayList<>();
        for (Node node : expected.brokers().stream()
                .sorted(Comparator.comparing(each -> each.id() != preferred))
                .toList()) {
            VisibleMetadata found =
                    brokers.ask(question, List.of(node), problems).get(node.id());
            // A broker that has just started knows of no brokers yet.
            if (found != null && !found.snapshot().aliveBrokers().isEmpty()) {
                preferred = node.id();
                return Optional.of(found);
            }
        }
        LOG.debug("No broker has reported the cluster's metadata: {}", problems);
        return Optional.empty();
    }

    private VisibleMetadata read(BrokerCalls.Peer broker, BrokerAccess.Registered expected) throws IOException {
        MetadataResponse response = broker.send(MetadataRequest.Builder.allTopics(), MetadataResponse.class);
        // The response lists a controller-only node too, while it is the active controller.
        Set<Integer> others = new HashSet<>(response.brokersById().keySet());
        expected.brokers().forEach(node -> others.remove(node.id()));
        MetadataSnapshot snapshot =
                MetadataSnapshot.of(response.data(), listener.value()).without(others);
        // A topic that ACLs hide is left out, as is one that is being created or deleted. Only a request that names it
        // gets the reason.
        List<String> missing = expected.topics().stream()
                .filter(topic -> !snapshot.contains(topic))
                .toList();
        Set<String> hidden = missing.isEmpty()
                ? Set.of()
                : broker.send(new MetadataRequest.Builder(missing, false), MetadataResponse.class)
                        .topicsByError(Errors.TOPIC_AUTHORIZATION_FAILED);
        return new VisibleMetadata(
                snapshot,
                hidden.isEmpty() ? List.of() : List.of("Topics are missing: " + Rights.explainHidden(hidden)));
    }

    @Override
    public void release() {
        brokers.release();
    }
}
