package io.regent.admin.disk;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.InputFile;
import io.regent.broker.BrokerConfig;
import io.regent.broker.config.AuthorizerKeys;
import io.regent.broker.config.StoredPasswords;
import io.regent.broker.log.directory.LogDirList;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * The properties of a broker in ZooKeeper mode. They are not validated as a whole, since they may be those of a Kafka
 * broker that Regent could not run. Immutable.
 *
 * @param text the file, with a character for each byte
 * @param given its values, with the overrides
 * @param resolved the same, with the variables of {@code config.providers} replaced
 */
public record BrokerProperties(String text, Map<String, String> given, Map<String, String> resolved) {
    private static final int SESSION_TIMEOUT_MS = 18_000;

    /** @throws CommandFailure unless it is the readable file of a ZooKeeper-mode broker */
    public static BrokerProperties read(Path file, Map<String, String> overrides) {
        InputFile.require(file);
        if (!Files.isRegularFile(file)) {
            throw new CommandFailure(file + " is not a regular file");
        }
        Map<String, String> given = InputFile.properties(file, overrides).values();
        if (!given.getOrDefault("process.roles", "").isBlank()
                || given.getOrDefault("zookeeper.connect", "").isBlank()) {
            throw new CommandFailure(file
                    + " has process.roles, or no zookeeper.connect; give the properties of a broker"
                    + " in ZooKeeper mode, from before the migration if there was one");
        }
        try {
            return new BrokerProperties(Files.readString(file, StandardCharsets.ISO_8859_1), given, resolve(given));
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + file + ": " + DurableFiles.reason(e), e);
        }
    }

    private static Map<String, String> resolve(Map<String, String> values) {
        return Map.copyOf(new AbstractConfig(new ConfigDef(), values, false).originalsStrings());
    }

    public ZkSettings zooKeeper() {
        return zooKeeper(resolved);
    }

    /** Empty unless the ACLs are in another ZooKeeper than the cluster. */
    public Optional<ZkSettings> aclZooKeeper() {
        return Optional.of(zooKeeper(AuthorizerKeys.withOwnZooKeeper(resolved)))
                .filter(own -> !own.connect().equals(zooKeeper().connect()));
    }

    private ZkSettings zooKeeper(Map<String, String> keys) {
        Integer timeoutMs = parsed("zookeeper.connection.").getInt("zookeeper.connection.timeout.ms");
        return new ZkSettings(
                keys.get("zookeeper.connect").strip(),
                SESSION_TIMEOUT_MS,
                Objects.requireNonNullElse(timeoutMs, SESSION_TIMEOUT_MS),
                ZkSettings.DEFAULT_MAX_IN_FLIGHT,
                ZkSecurity.of(keys));
    }

    public StoredPasswords passwords() {
        return new StoredPasswords(parsed("password.encoder."));
    }

    public List<Path> logDirs() {
        List<Path> dirs = LogDirList.of(parsed("log.dir"));
        if (dirs.isEmpty()) {
            throw new CommandFailure("log.dirs is empty");
        }
        return dirs.stream().map(dir -> dir.toAbsolutePath().normalize()).toList();
    }

    /** The default retention time of topics; negative if it is unlimited. */
    public Duration retention() {
        AbstractConfig keys = parsed("log.retention.");
        return Optional.ofNullable(keys.getLong("log.retention.ms"))
                .map(Duration::ofMillis)
                .or(() -> Optional.ofNullable(keys.getInt("log.retention.minutes"))
                        .map(Duration::ofMinutes))
                .orElseGet(() -> Duration.ofHours(keys.getInt("log.retention.hours")));
    }

    /** The value of a broker's key, with its type; the default if it is not set. */
    public Object value(String key) {
        return parsed(key).values().get(key);
    }

    /** Empty if the id was generated, and so is only in the log directories. */
    public Optional<Integer> brokerId() {
        return Stream.of("broker.id", "node.id")
                .map(key -> parsed(key).getInt(key))
                .filter(id -> id >= 0)
                .findFirst();
    }

    /** The keys with this prefix, with their types and defaults. */
    private AbstractConfig parsed(String prefix) {
        ConfigDef definitions = new ConfigDef();
        Maps.filterKeys(BrokerConfig.definitions(), key -> key.startsWith(prefix))
                .values()
                .forEach(definitions::define);
        return new AbstractConfig(definitions, Maps.filterKeys(resolved, key -> key.startsWith(prefix)), false);
    }

    /** Shows no values, as some are passwords. */
    @Override
    public String toString() {
        return "BrokerProperties" + given.keySet();
    }
}
