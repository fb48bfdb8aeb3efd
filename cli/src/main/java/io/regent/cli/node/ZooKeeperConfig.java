package io.regent.cli.node;

import com.google.common.collect.Maps;
import io.regent.cli.common.CommandFailure;
import io.regent.controller.zk.server.ZkServerSecurity;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/**
 * The configuration of a ZooKeeper server, read by ZooKeeper's own parser: with the encoding that it uses, and with the file
 * named by {@code dynamicConfigFile}, which may list the members of an ensemble.
 *
 * <p>Parsed once, by the thread that runs the server.
 */
public final class ZooKeeperConfig extends QuorumPeerConfig {
    private static final List<String> DIRECTORIES = List.of("dataDir", "dataLogDir");
    private static final String ADMIN_SERVER = "admin.enableServer";
    /** The directory that a server creates in its dataDir. */
    private static final String SNAPSHOTS = "version-2";

    /** The byte order mark of UTF-8, read as ISO 8859-1. */
    private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

    private final Optional<Path> file;
    private final Map<String, String> overrides;
    private Properties read = new Properties();

    private ZooKeeperConfig(Optional<Path> file, Map<String, String> overrides) {
        this.file = file;
        this.overrides = Map.copyOf(overrides);
    }

    /** @param overrides keys that replace those of the file */
    public static ZooKeeperConfig of(Path file, Map<String, String> overrides) {
        return new ZooKeeperConfig(Optional.of(file), overrides);
    }

    /** Without a file. */
    public static ZooKeeperConfig of(Map<String, String> properties) {
        return new ZooKeeperConfig(Optional.empty(), properties);
    }

    /** @throws CommandFailure naming the error */
    public void parse() {
        try {
            if (file.isPresent()) {
                parse(file.get().toAbsolutePath().toString());
            } else {
                parseProperties(new Properties());
            }
        } catch (IOException | ConfigException | IllegalArgumentException e) {
            throw new CommandFailure("invalid ZooKeeper configuration: " + reason(e), e);
        }
        if (getClientPortAddress() == null && getSecureClientPortAddress() == null) {
            throw new CommandFailure("invalid ZooKeeper configuration: clientPort is not set, nor is secureClientPort");
        }
    }

    /**
     * Puts the TLS and SASL settings into force in this JVM. To be called after {@link #parse}.
     *
     * @throws CommandFailure naming the key, the file and the fault
     */
    ZkServerSecurity installSecurity() {
        Map<String, String> keys = Maps.fromProperties(read);
        if (keys.containsKey(ZkServerSecurity.JAAS_FILE)) {
            System.setProperty(
                    ZkServerSecurity.JAAS_FILE,
                    keys.get(ZkServerSecurity.JAAS_FILE).trim());
        }
        try {
            return ZkServerSecurity.install(keys);
        } catch (KafkaException e) {
            throw new CommandFailure("invalid ZooKeeper configuration: " + e.getMessage(), e);
        }
    }

    /** Called by ZooKeeper's parser with what the file holds. */
    @Override
    public void parseProperties(Properties properties) throws IOException, ConfigException {
        properties.putIfAbsent(ADMIN_SERVER, "false");
        for (String key : DIRECTORIES) {
            properties.computeIfPresent(key, (same, dir) -> inUse(dir.toString().trim()));
        }
        overrides.forEach(properties::setProperty);
        read = properties;
        for (String key : DIRECTORIES) {
            // ZooKeeper's parser fails on these without naming the key.
            if (properties.containsKey(key)
                    && new File(properties.getProperty(key).trim()).getPath().matches("[^/]?")) {
                throw new ConfigException(
                        key + " is empty or too short: use an absolute path, or one that begins with ./");
            }
        }
        // ZooKeeper's parser turns each key that it does not know into a system property, which JMX shows.
        Properties withoutLogins = (Properties) properties.clone();
        withoutLogins.remove(ZkServerSecurity.JAAS_CONFIG);
        super.parseProperties(withoutLogins);
    }

    /**
     * ZooKeeper's parser reads the file as ISO 8859-1. If the path read as UTF-8 already holds a server's data, and the other one
     * does not, use that: otherwise the server would start empty.
     */
    private static String inUse(String dir) {
        String inUtf8 = new String(dir.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return !new File(dir, SNAPSHOTS).exists() && new File(inUtf8, SNAPSHOTS).exists() ? inUtf8 : dir;
    }

    private String reason(Exception e) {
        String message = ZooKeeperNode.messageOf(e);
        if (read.stringPropertyNames().stream()
                .anyMatch(key -> key.contains("\0") || key.startsWith(BYTE_ORDER_MARK))) {
            return message + " (the file is in UTF-16 or has a byte order mark; save it as ASCII or ISO 8859-1)";
        }
        return isAboutANumber(e) ? keyThatIsNoNumber(message) : message;
    }

    private static boolean isAboutANumber(Throwable e) {
        return e instanceof NumberFormatException || (e.getCause() != null && isAboutANumber(e.getCause()));
    }

    /** ZooKeeper's parser reports the value but not the key. */
    private String keyThatIsNoNumber(String message) {
        return read.stringPropertyNames().stream()
                .filter(key -> message.contains('"' + read.getProperty(key).strip() + '"'))
                .sorted()
                .findFirst()
                .map(key -> key + " is not a number: " + read.getProperty(key))
                .orElse(message);
    }
}
