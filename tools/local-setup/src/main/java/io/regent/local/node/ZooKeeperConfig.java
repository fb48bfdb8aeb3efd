package io.regent.local.node;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.InputFile;
import io.regent.broker.config.PropertiesFile;
import io.regent.common.ExceptionText;
import io.regent.zk.server.ZkServerSecurity;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration of a ZooKeeper server, read by ZooKeeper's own parser: with the encoding that it uses, and with the
 * file named by {@code dynamicConfigFile}, which may list the members of an ensemble.
 *
 * <p>Parsed once, by the thread that runs the server.
 */
public final class ZooKeeperConfig extends QuorumPeerConfig {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperConfig.class);

    /** Unless this key is false, a member of an ensemble is a {@link CautiousPeer}. */
    static final String EMPTY_SERVER_WAITS = "regent.empty.server.waits";

    private static final List<String> DIRECTORIES = List.of("dataDir", "dataLogDir");
    private static final String ADMIN_SERVER = "admin.enableServer";
    private static final String MAX_CONNECTIONS = "maxCnxns";
    /**
     * Closing a TLS connection to a silent server waits for syncLimit once more, which would double the time until an
     * election.
     */
    private static final List<String> CLOSE_ASYNCHRONOUSLY =
            List.of("leader.closeSocketAsync", "learner.closeSocketAsync");

    /** The directory that a server creates in its dataDir. */
    private static final String SNAPSHOTS = "version-2";

    private final Path file;
    private final Map<String, String> overrides;
    private final Properties read = new Properties();

    /** @param overrides keys that replace those of the file */
    public ZooKeeperConfig(Path file, Map<String, String> overrides) {
        this.file = file;
        this.overrides = Map.copyOf(overrides);
    }

    /** @throws CommandFailure naming the error */
    public void parse() {
        PropertiesFile saved = InputFile.properties(file, overrides);
        read.putAll(saved.values());
        try {
            parseValues();
        } catch (IOException | ConfigException | IllegalArgumentException e) {
            throw new CommandFailure(saved.withWarnings("invalid ZooKeeper configuration: " + reason(e)), e);
        }
        saved.warnings().forEach(LOG::warn);
    }

    private void parseValues() throws IOException, ConfigException {
        if (!PropertiesFile.isStandardInput(file) && Files.isRegularFile(file)) {
            parse(file.toAbsolutePath().toString());
        } else if (read.containsKey("dynamicConfigFile")
                || Boolean.parseBoolean(read.getProperty("reconfigEnabled", "").trim())) {
            throw new ConfigException(
                    "with dynamicConfigFile or reconfigEnabled ZooKeeper rewrites the file, so it cannot be a pipe");
        } else {
            parseProperties(read);
        }
        if (getClientPortAddress() == null && getSecureClientPortAddress() == null) {
            throw new ConfigException("clientPort is not set, nor is secureClientPort");
        }
        if (!read.getProperty(EMPTY_SERVER_WAITS, "true").trim().matches("(?i)true|false")) {
            throw new ConfigException(EMPTY_SERVER_WAITS + " must be true or false");
        }
    }

    boolean emptyServerWaits() {
        return Boolean.parseBoolean(read.getProperty(EMPTY_SERVER_WAITS, "true").trim());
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

    /** Called by ZooKeeper's parser with what the file holds, which {@link #parse()} has read already. */
    @Override
    public void parseProperties(Properties ofFile) throws IOException, ConfigException {
        read.putIfAbsent(ADMIN_SERVER, "false");
        CLOSE_ASYNCHRONOUSLY.forEach(key -> read.putIfAbsent(key, System.getProperty("zookeeper." + key, "true")));
        // ZooKeeper takes 0 for no limit, but warns of it as if the key were missing.
        if (read.getProperty(MAX_CONNECTIONS, System.getProperty("zookeeper." + MAX_CONNECTIONS, "0"))
                .trim()
                .equals("0")) {
            read.setProperty(MAX_CONNECTIONS, Integer.toString(Integer.MAX_VALUE));
        }
        for (String key : DIRECTORIES) {
            if (!overrides.containsKey(key)) {
                read.computeIfPresent(key, (same, dir) -> inUse(dir.toString().trim()));
            }
        }
        for (String key : DIRECTORIES) {
            // ZooKeeper's parser fails on these without naming the key.
            if (read.containsKey(key)
                    && new File(read.getProperty(key).trim()).getPath().matches("[^/]?")) {
                throw new ConfigException(
                        key + " is empty or too short: use an absolute path, or one that begins with ./");
            }
        }
        // ZooKeeper's parser turns each key that it does not know into a system property, which JMX shows.
        Properties withoutLogins = (Properties) read.clone();
        withoutLogins.remove(ZkServerSecurity.JAAS_CONFIG);
        super.parseProperties(withoutLogins);
    }

    /**
     * ZooKeeper's parser reads the file as ISO 8859-1. If the path read as UTF-8 already holds a server's data, and the
     * other one does not, use that: otherwise the server would start empty.
     */
    private static String inUse(String dir) {
        String inUtf8 = new String(dir.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return !new File(dir, SNAPSHOTS).exists() && new File(inUtf8, SNAPSHOTS).exists() ? inUtf8 : dir;
    }

    private String reason(Exception e) {
        String message = ExceptionText.ofRootCause(e);
        if (message.contains("myid file is missing")) {
            return message + ": write this server's number to " + myid();
        }
        if (message.contains("serverid ") && message.contains(" is not a number")) {
            return myid() + " must contain only this server's number, without blanks or a byte order mark";
        }
        if (String.valueOf(Throwables.getRootCause(e).getMessage()).matches(".*\\w\\s+\"?")) {
            return lineWithTrailingBlank()
                    .map(line -> line + " ends with a blank; remove it (" + message.strip() + ")")
                    .orElse(message);
        }
        return isAboutANumber(e) ? keyThatIsNoNumber(message) : message;
    }

    private String myid() {
        return new File(getDataDir(), "myid").getAbsolutePath();
    }

    /** Names the line whose blank ZooKeeper's parser has refused. It trims all values but those about members. */
    private Optional<String> lineWithTrailingBlank() {
        return read.stringPropertyNames().stream()
                .filter(key -> key.matches("(server|group|weight)\\..*")
                        && read.getProperty(key).matches(".*\\s"))
                .sorted()
                .findFirst()
                .or(() -> Optional.ofNullable(read.getProperty("dynamicConfigFile"))
                        .map(name -> "a line of " + name));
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
