package io.regent.local;

import io.regent.common.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.security.JaasUtils;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.utils.Utils;

/**
 * The security of a cluster on one machine: its certificate and its random passwords in a directory, and the settings
 * that follow from them. Clients and brokers log in by SCRAM over TLS, ACLs decide what a user may do, and ZooKeeper
 * has TLS and a login.
 *
 * <p>Immutable; any thread. Most of the returned settings hold passwords.
 */
public final class LocalSecurity {

    /** The security protocol, and the name of the brokers' listener. */
    public static final String PROTOCOL = "SASL_SSL";

    public static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_512;

    /** The super user for people and tools. */
    public static final String ADMIN = "admin";

    /** The super user with which brokers log in to each other and to ZooKeeper. */
    public static final String BROKER = "broker";

    private static final String SECRETS_FILE = "secrets.properties";
    private static final String AUTHORITY_FILE = "ca.pem";
    private static final String NODE_FILE = "node.pem";
    private static final String JAAS_FILE = "jaas.conf";

    private static final String USER_PREFIX = "user.";
    private static final String ZOOKEEPER_SECRET = "zookeeper";
    private static final String ENCODER_SECRET = "password.encoder.secret";

    private static final String DIGEST_MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule";
    private static final int SECRET_BYTES = 16;

    private final Path directory;
    private final Map<String, String> secrets;

    private LocalSecurity(Path directory, Map<String, String> secrets) {
        this.directory = directory.toAbsolutePath();
        this.secrets = Map.copyOf(secrets);
    }

    /**
     * Makes a certificate and passwords, which takes about two seconds.
     *
     * @param users the users besides {@link #ADMIN} and {@link #BROKER}; their names must not need escaping in paths or
     *     properties files
     * @param addresses the IP addresses of the nodes; the loopback addresses are always included
     */
    public static LocalSecurity create(Path directory, Collection<String> users, Collection<String> addresses)
            throws IOException {
        Map<String, String> secrets = new TreeMap<>();
        Stream.concat(Stream.of(ADMIN, BROKER), users.stream())
                .forEach(user -> secrets.put(USER_PREFIX + user, randomSecret()));
        secrets.put(ZOOKEEPER_SECRET, randomSecret());
        secrets.put(ENCODER_SECRET, randomSecret());
        LocalSecurity security = new LocalSecurity(directory, secrets);
        PrivateFiles.createDirectory(security.directory);
        security.writeCertificates(addresses);
        PrivateFiles.write(security.jaasFile(), security.jaasText());
        // Write the secrets last: a directory without this file counts as not secured.
        PrivateFiles.write(
                directory.resolve(SECRETS_FILE),
                secrets.entrySet().stream().map(secret -> secret + "\n").collect(Collectors.joining()));
        return security;
    }

    /** Reads the files that {@link #create} has written; empty if the directory has no secrets file. */
    public static Optional<LocalSecurity> open(Path directory) throws IOException {
        if (!existsIn(directory)) {
            return Optional.empty();
        }
        Path file = directory.resolve(SECRETS_FILE);
        Map<String, String> secrets = Utils.propsToStringMap(Utils.loadProps(file.toString()));
        for (String key : List.of(USER_PREFIX + ADMIN, USER_PREFIX + BROKER, ZOOKEEPER_SECRET, ENCODER_SECRET)) {
            if (!secrets.containsKey(key)) {
                throw new IOException("key " + key + " is missing in " + file);
            }
        }
        return Optional.of(new LocalSecurity(directory, secrets));
    }

    public static boolean existsIn(Path directory) {
        return Files.exists(directory.resolve(SECRETS_FILE));
    }

    private static String randomSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /**
     * All nodes share one certificate. The authority's key is deleted, so that nobody can issue further certificates
     * that clients would trust.
     */
    private void writeCertificates(Collection<String> addresses) throws IOException {
        Path scratch = Files.createTempDirectory(directory, "authority");
        try {
            LocalAuthority authority = LocalAuthority.in(scratch, randomSecret());
            String names = Stream.concat(
                            Stream.of(LocalAuthority.LOOPBACK_NAMES),
                            addresses.stream().distinct().map("ip:"::concat))
                    .collect(Collectors.joining(","));
            LocalAuthority.Identity node =
                    authority.issue("CN=Regent local node", names, LocalAuthority.Validity.TEN_YEARS);
            PrivateFiles.write(nodeFile(), node.keyPem() + node.chainPem());
            Files.writeString(authorityFile(), authority.certificatePem());
        } finally {
            Utils.delete(scratch.toFile());
        }
    }

    /** The certificate that clients trust, in PEM. */
    public Path authorityFile() {
        return directory.resolve(AUTHORITY_FILE);
    }

    private Path nodeFile() {
        return directory.resolve(NODE_FILE);
    }

    /**
     * The JAAS file, with the sections {@code Server} for ZooKeeper and {@code Client} for its clients, such as Apache
     * Kafka's brokers.
     */
    public Path jaasFile() {
        return directory.resolve(JAAS_FILE);
    }

    private String jaasText() {
        String server = DIGEST_MODULE + " required user_" + BROKER + "=\"" + secrets.get(ZOOKEEPER_SECRET) + "\";";
        return "Server {\n    " + server + "\n};\nClient {\n    " + zooKeeperClientEntry() + "\n};\n";
    }

    private String zooKeeperClientEntry() {
        return jaasEntry(DIGEST_MODULE, BROKER, secrets.get(ZOOKEEPER_SECRET));
    }

    private static String jaasEntry(String module, String user, String password) {
        return module + " required username=\"" + user + "\" password=\"" + password + "\";";
    }

    private String scramEntry(String user) {
        return jaasEntry(ScramLoginModule.class.getName(), user, passwordOf(user));
    }

    /** The names of all users, sorted. */
    public List<String> users() {
        return secrets.keySet().stream()
                .filter(key -> key.startsWith(USER_PREFIX))
                .map(key -> key.substring(USER_PREFIX.length()))
                .sorted()
                .toList();
    }

    /** @throws IllegalArgumentException if there is no such user */
    public String passwordOf(String user) {
        String password = secrets.get(USER_PREFIX + user);
        if (password == null) {
            throw new IllegalArgumentException("there is no user " + user + " in this cluster, only " + users());
        }
        return password;
    }

    /** The settings of a broker whose listener is named {@link #PROTOCOL}, without those for ZooKeeper. */
    public Map<String, String> brokerSettings() {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("inter.broker.listener.name", PROTOCOL);
        settings.put("sasl.enabled.mechanisms", MECHANISM.mechanismName());
        settings.put("sasl.mechanism.inter.broker.protocol", MECHANISM.mechanismName());
        settings.putAll(loginOn(PROTOCOL));
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", nodeFile().toString());
        settings.putAll(trust("ssl.truststore"));
        settings.put("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer");
        settings.put("super.users", "User:" + ADMIN + ";User:" + BROKER);
        settings.put(ENCODER_SECRET, secrets.get(ENCODER_SECRET));
        return settings;
    }

    /** The JAAS setting that a broker needs for each of its listeners. */
    public Map<String, String> loginOn(String listener) {
        String prefix = "listener.name." + listener + "." + MECHANISM.mechanismName();
        return Map.of(prefix.toLowerCase(Locale.ROOT) + ".sasl.jaas.config", scramEntry(BROKER));
    }

    /**
     * The settings with which brokers and commands connect to a ZooKeeper that has the
     * {@link #zooKeeperServerSettings}.
     */
    public Map<String, String> zooKeeperClientSettings() {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("zookeeper.ssl.client.enable", "true");
        settings.put("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        settings.putAll(trust("zookeeper.ssl.truststore"));
        settings.put("regent.zookeeper.sasl.jaas.config", zooKeeperClientEntry());
        settings.put("zookeeper.set.acl", "true");
        return settings;
    }

    /** The settings of a ZooKeeper server that accepts only TLS, and only sessions that log in. */
    public Map<String, String> zooKeeperServerSettings(String host, int port) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("secureClientPort", Integer.toString(port));
        settings.put("secureClientPortAddress", host);
        settings.put("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory");
        settings.put("ssl.keyStore.type", "PEM");
        settings.put("ssl.keyStore.location", nodeFile().toString());
        settings.putAll(trust("ssl.trustStore"));
        settings.put("ssl.clientAuth", "none");
        settings.put("authProvider.sasl", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
        settings.put("sessionRequireClientSASLAuth", "true");
        settings.put(JaasUtils.JAVA_LOGIN_CONFIG_PARAM, jaasFile().toString());
        return settings;
    }

    /**
     * The settings of Kafka's Java clients for a user, without {@code bootstrap.servers}.
     *
     * @throws IllegalArgumentException if there is no such user
     */
    public Map<String, String> clientSettings(String user) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("security.protocol", PROTOCOL);
        settings.put("sasl.mechanism", MECHANISM.mechanismName());
        settings.put("sasl.jaas.config", scramEntry(user));
        settings.putAll(trust("ssl.truststore"));
        return settings;
    }

    private SortedMap<String, String> trust(String prefix) {
        return new TreeMap<>(Map.of(
                prefix + ".type", "PEM", prefix + ".location", authorityFile().toString()));
    }
}
