package io.regent.container;

import io.regent.broker.BrokerServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the first topics, and says whether the broker is ready for clients. One thread. */
final class Readiness {

    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /** A request that does not wait for leaders times out although the topic is created. */
    private static final Set<Errors> ACCEPTED =
            Set.of(Errors.NONE, Errors.REQUEST_TIMED_OUT, Errors.TOPIC_ALREADY_EXISTS);

    private final BrokerServer broker;
    private final boolean isAnnounced;

    /**
     * A topic leaves this once it has existed, so that one that a user deletes is not created again before the next
     * start.
     */
    private final List<CreatableTopic> missing;

    private String lastRefusal = "";

    /**
     * @param isAnnounced whether the controller lists this node among the brokers; a controller-only node is not listed
     */
    Readiness(BrokerServer broker, boolean isAnnounced, List<CreatableTopic> topics) {
        this.broker = broker;
        this.isAnnounced = isAnnounced;
        this.missing = new ArrayList<>(topics);
    }

    /**
     * Why the broker is not ready; empty if it is. Each call requests the missing topics, which may wait for more
     * brokers.
     */
    Optional<String> obstacle() {
        if (broker.hasStalledDisk()) {
            return Optional.of("The disk of a log directory has stalled, and has not recovered yet");
        }
        if (isAnnounced && !broker.liveBrokerIds().contains(broker.brokerId())) {
            return Optional.of(
                    "The controller has not reached this broker; brokers must be able to connect to the inter-broker listener among "
                            + String.join(", ", broker.listeners()) + " (KAFKA_ADVERTISED_LISTENERS)."
                            + " In Kubernetes, its Service needs publishNotReadyAddresses: true");
        }
        missing.removeIf(topic -> broker.topicNames().contains(topic.name()));
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String refusal = create();
        if (!refusal.isEmpty() && !refusal.equals(lastRefusal)) {
            LOG.warn(
                    "Cannot create all of KAFKA_CREATE_TOPICS yet, and the container is not healthy until then. {}",
                    refusal);
        }
        lastRefusal = refusal;
        return Optional.of("The topics of KAFKA_CREATE_TOPICS do not all exist yet. " + refusal);
    }

    /** Returns why topics were refused; empty if none was. */
    private String create() {
        try {
            return broker.createTopics(missing, REQUEST_TIMEOUT).join().stream()
                    .filter(result -> !ACCEPTED.contains(Errors.forCode(result.errorCode())))
                    .map(result -> result.name() + ": "
                            + Objects.requireNonNullElse(
                                    result.errorMessage(),
                                    Errors.forCode(result.errorCode()).message()))
                    .sorted()
                    .collect(Collectors.joining(" "));
        } catch (CompletionException e) {
            return String.valueOf(e.getCause().getMessage());
        }
    }
}
