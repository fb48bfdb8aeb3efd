package io.regent.admin.connect;

import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * A connection to the first broker that has responded. Kafka's clients retry a refused connection, an unknown host and
 * a listener of another protocol in silence until their timeout; this reports them at once. It also starts faster than
 * an admin client.
 *
 * <p>One thread.
 *
 * @param brokers the live brokers, as that broker advertises them
 */
public record Contact(String address, BrokerProbe probe, List<Node> brokers, Optional<String> clusterId)
        implements AutoCloseable {
    /** This version is supported by every Kafka since 2.0. */
    private static final short DESCRIBE_CONFIGS_VERSION = 2;

    /**
     * Requests are kept small, because Apache Kafka reads a znode for each topic of a request, and holds a request
     * thread meanwhile.
     */
    private static final int TOPICS_PER_REQUEST = 1_000;

    /**
     * The timeout is short, because commands can do without settings, and a broker that reads them from a dead
     * ZooKeeper does not respond.
     */
    private static final Duration SETTINGS_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Tries all addresses at once, so that a hung broker delays nothing.
     *
     * @throws CommandFailure with the reason for each address, if none responds
     */
    public static Contact first(Destination destination, Duration timeout) {
        CompletableFuture<Contact> first = new CompletableFuture<>();
        Map<String, CompletableFuture<Void>> attempts = new LinkedHashMap<>();
        for (String address : destination.addresses()) {
            attempts.put(
                    address,
                    Background.start(() -> open(address, destination.settings(), timeout, destination.clusterId()))
                            .thenAccept(contact -> {
                                if (!first.complete(contact)) {
                                    contact.close();
                                }
                            })
                            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
        }
        var _ = CompletableFuture.allOf(attempts.values().toArray(CompletableFuture<?>[]::new))
                .whenComplete((none, failure) -> first.cancel(false));
        try {
            return first.join();
        } catch (CancellationException e) {
            Map<String, List<String>> byReason = attempts.keySet().stream()
                    .collect(Collectors.groupingBy(
                            address ->
                                    Background.failureOf(attempts.get(address)).orElseThrow(),
                            LinkedHashMap::new,
                            Collectors.toList()));
            throw new CommandFailure(
                    "cannot reach a broker at "
                            + byReason.entrySet().stream()
                                    .map(failed -> String.join(", ", failed.getValue()) + " (" + failed.getKey() + ")")
                                    .collect(Collectors.joining(", ")),
                    e);
        }
    }

    /** @throws IOException unless a broker responds at the address, and knows its cluster */
    public static Contact open(String address, ClientSettings settings, Duration timeout) throws IOException {
        return open(address, settings, timeout, Optional.empty());
    }

    private static Contact open(String address, ClientSettings settings, Duration timeout, Optional<String> clusterId)
            throws IOException {
        BrokerProbe probe =
                BrokerProbe.connect(Utils.getHost(address), Utils.getPort(address), settings, (int) timeout.toMillis());
        try {
            MetadataResponse metadata = probe.metadata(List.of());
            if (clusterId.isPresent() && !clusterId.get().equals(metadata.clusterId())) {
                throw new IOException("the broker belongs to another cluster");
            }
            List<Node> brokers = metadata.brokers().stream()
                    .sorted(Comparator.comparingInt(Node::id))
                    .toList();
            if (brokers.isEmpty()) {
                throw new IOException("the broker has not received metadata from a controller yet");
            }
            return new Contact(address, probe, brokers, Optional.ofNullable(metadata.clusterId()));
        } catch (IOException | RuntimeException e) {
            probe.close();
            throw e;
        }
    }

    /**
     * Closes this connection, and opens one to any broker of the same cluster.
     *
     * @throws CommandFailure if none responds
     */
    Contact replace(Destination destination, Duration timeout) {
        close();
        List<String> known = Stream.concat(
                        destination.addresses().stream(), brokers.stream().map(Contact::addressOf))
                .distinct()
                .toList();
        return first(
                new Destination(
                        known, destination.settings(), destination.expectedBrokers(), destination.options(), clusterId),
                timeout);
    }

    public static String addressOf(Node broker) {
        return Utils.formatAddress(broker.host(), broker.port());
    }

    /** Reads the metadata of all topics that the user may describe. */
    public MetadataResponse metadata() {
        return metadata(null);
    }

    /** Reads the metadata of these topics without auto-creating them. */
    public MetadataResponse metadata(List<String> topics) {
        try {
            return probe.metadata(topics);
        } catch (IOException e) {
            throw lost(e);
        }
    }

    /** The ids of those topics that have one, by name. {@link #metadata} uses a version that has no ids. */
    public Map<String, Uuid> topicIds(List<String> topics) {
        try {
            return probe
                    .send(new MetadataRequest.Builder(topics, false), MetadataResponse.class)
                    .data()
                    .topics()
                    .stream()
                    .filter(topic -> !topic.topicId().equals(Uuid.ZERO_UUID))
                    .collect(Collectors.toMap(topic -> topic.name(), topic -> topic.topicId()));
        } catch (IOException e) {
            throw lost(e);
        }
    }

    /**
     * The value of a numeric setting, by topic. It lacks the topics whose settings the user may not read, and is empty
     * if the broker does not respond, as while it cannot reach ZooKeeper. Afterwards the contact can only be closed.
     */
    public Map<String, Integer> setting(String key, List<String> topics) {
        return Background.start(() -> readSetting(key, topics))
                .orTimeout(SETTINGS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(unknown -> Map.of())
                .join();
    }

    private Map<String, Integer> readSetting(String key, List<String> topics) {
        Map<String, Integer> values = new HashMap<>();
        for (List<String> some : Lists.partition(topics, TOPICS_PER_REQUEST)) {
            for (DescribeConfigsResult topic : describe(key, some)) {
                topic.configs().stream()
                        .filter(entry -> entry.name().equals(key) && entry.value() != null)
                        .forEach(entry -> values.put(
                                topic.resourceName(),
                                Integer.valueOf(entry.value().strip())));
            }
        }
        return values;
    }

    private List<DescribeConfigsResult> describe(String key, List<String> topics) {
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setResources(topics.stream()
                        .map(topic -> new DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(topic)
                                .setConfigurationKeys(List.of(key)))
                        .toList());
        try {
            return ((DescribeConfigsResponse) probe.send(
                            ApiKeys.DESCRIBE_CONFIGS,
                            DESCRIBE_CONFIGS_VERSION,
                            new DescribeConfigsRequest(request, DESCRIBE_CONFIGS_VERSION)))
                    .data()
                    .results();
        } catch (IOException e) {
            throw lost(e);
        }
    }

    private CommandFailure lost(IOException cause) {
        return new CommandFailure(
                "lost the connection to the broker at " + address + ": " + Background.reason(cause), cause);
    }

    @Override
    public void close() {
        Utils.closeQuietly(probe, "the connection to " + address);
    }
}
