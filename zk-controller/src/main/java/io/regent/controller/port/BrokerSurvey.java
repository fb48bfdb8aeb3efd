package io.regent.controller.port;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ProtocolLevel;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One broker as this node found it. Immutable.
 *
 * @param failure why the broker could not be asked; nothing else is known then
 * @param apis the versions of each request that the broker supports; empty if unknown
 * @param clusterAction whether the broker grants this node CLUSTER_ACTION, which every request of a controller needs
 * @param settings the broker's settings in effect, without null and secret values; empty if it did not describe them
 */
public record BrokerSurvey(
        BrokerRegistration broker,
        Optional<Failure> failure,
        Map<ApiKeys, VersionRange> apis,
        Permission clusterAction,
        Map<String, String> settings) {

    public static final String PROTOCOL_VERSION = "inter.broker.protocol.version";
    public static final String CONTROL_PLANE_LISTENER = "control.plane.listener.name";
    public static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";
    public static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";
    public static final String MIGRATION = "zookeeper.metadata.migration.enable";

    /**
     * The version of Produce that came with Kafka 3.7, the first release that caps {@code min.insync.replicas} at the
     * number of replicas.
     */
    public static final int PRODUCE_VERSION_WITH_CAPPED_MIN_ISR = 10;

    /** A range of request versions, including both ends. */
    public record VersionRange(int min, int max) {}

    /** @param detail a description for the operator */
    public record Failure(Cause cause, String detail) {}

    public enum Cause {
        /** The broker lacks the listener to which this node connects, or has it with another security protocol. */
        NO_LISTENER,
        /** No connection, or no response. */
        UNREACHABLE,
        TLS,
        LOGIN
    }

    public enum Permission {
        ALLOWED,
        DENIED,
        UNKNOWN
    }

    public BrokerSurvey {
        apis = Map.copyOf(apis);
        settings = Map.copyOf(settings);
    }

    public static BrokerSurvey failed(BrokerRegistration broker, Cause cause, String detail) {
        return new BrokerSurvey(
                broker, Optional.of(new Failure(cause, detail)), Map.of(), Permission.UNKNOWN, Map.of());
    }

    /** Stands for a broker that has not been asked. It leads to no finding. */
    public static BrokerSurvey blank(BrokerRegistration broker) {
        return new BrokerSurvey(broker, Optional.empty(), Map.of(), Permission.UNKNOWN, Map.of());
    }

    public int id() {
        return broker.id();
    }

    public boolean isRegent() {
        return broker.tag().isPresent();
    }

    public boolean responded() {
        return failure.isEmpty() && !equals(blank(broker));
    }

    public boolean failedBy(Cause cause) {
        return failure.filter(found -> found.cause() == cause).isPresent();
    }

    /** Whether the broker lacks this node's listener, or rejects its certificate or login. */
    public boolean refusesConnections() {
        return failure.isPresent() && !failedBy(Cause.UNREACHABLE);
    }

    /** Whether the broker is known to lack this version of the request, and all later ones. */
    public boolean lacks(ApiKeys key, int version) {
        return !apis.isEmpty() && (!apis.containsKey(key) || apis.get(key).max() < version);
    }

    /**
     * Whether the broker is known to refuse {@code acks=all} for a partition with fewer replicas than
     * {@code min.insync.replicas}.
     */
    public boolean hasUncappedMinIsr() {
        return lacks(ApiKeys.PRODUCE, PRODUCE_VERSION_WITH_CAPPED_MIN_ISR);
    }

    /** Empty if the setting is unknown, unset or blank. */
    public Optional<String> setting(String key) {
        return Optional.ofNullable(settings.get(key)).map(String::trim).filter(value -> !value.isEmpty());
    }

    /** The broker's {@code inter.broker.protocol.version}; empty if unknown. */
    public Optional<KafkaVersion> protocolVersion() {
        return setting(PROTOCOL_VERSION).flatMap(KafkaVersion::parse);
    }

    /** The level of the lowest {@link #protocolVersion}; empty if there is no survey, or one lacks the version. */
    public static Optional<ProtocolLevel> lowestProtocol(Collection<BrokerSurvey> surveys) {
        List<KafkaVersion> known = surveys.stream()
                .flatMap(survey -> survey.protocolVersion().stream())
                .toList();
        return known.size() < surveys.size()
                ? Optional.empty()
                : known.stream()
                        .min(KafkaVersion::compareTo)
                        .map(lowest -> ProtocolLevel.of(lowest.major(), lowest.minor()));
    }

    /** The name of the listener on which the broker connects to the controller; empty if unknown. */
    public Optional<String> controllerListener() {
        return setting(CONTROL_PLANE_LISTENER)
                .or(() -> setting(INTER_BROKER_LISTENER))
                .or(() -> setting(INTER_BROKER_PROTOCOL))
                .map(name -> name.toUpperCase(Locale.ROOT));
    }

    /** Whether the broker is prepared for a migration to KRaft. */
    public boolean isMigrating() {
        return setting(MIGRATION).filter(Boolean::parseBoolean).isPresent();
    }
}
