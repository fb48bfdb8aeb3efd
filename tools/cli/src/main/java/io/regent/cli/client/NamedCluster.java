package io.regent.cli.client;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.Destination;
import io.regent.admin.operations.ClusterMatch;
import io.regent.cli.common.ClusterVariables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * The cluster that a command uses, with the source of each address. {@link #choose} is the only rule that selects it.
 * Without an address, it is a local cluster. Only variables can give both addresses. Immutable.
 *
 * <p>Beside {@code --zookeeper} or {@code --dir}, the servers in a file name no cluster, and only choose among the
 * brokers' listeners. Given only ZooKeeper, a client command looks up the listeners of its {@code security.protocol},
 * and its {@code --timeout} starts after that. If both variables are set, {@code user} and {@code health} use the
 * brokers.
 *
 * @param isFromVariables whether no option names a cluster, so that the variables apply
 * @param hasServersOfFile whether the brokers come from a file
 * @param nearMisses a sentence for each key or variable that seems meant to name a cluster, but does not
 */
record NamedCluster(
        Optional<Address> brokers,
        Optional<Address> zooKeeper,
        Optional<ClientSettings> settings,
        boolean isFromVariables,
        boolean hasServersOfFile,
        List<String> nearMisses) {
    private static final String SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
    private static final Pattern MISSPELT_SERVERS = Pattern.compile("(?i)bootstrap[._-]servers?");

    /** What the command line says. At most one of the first three is given. */
    record Options(
            Optional<String> bootstrap,
            Optional<String> zooKeeper,
            boolean hasDirectory,
            Optional<ClientSettings> file) {}

    /** @param source the option or variable that holds the text */
    record Address(String source, String text) {

        /** @throws CommandFailure unless the text is a list of host:port */
        List<String> asBrokers() {
            return Destination.parseAddresses(source, text);
        }

        @Override
        public String toString() {
            return text + " (" + source + ")";
        }
    }

    /**
     * Chooses the first of these that names a cluster: an option, the servers in {@code --command-config}, the
     * variables with addresses, the servers in the variable's file, and the local cluster. The supplier is called only
     * if its value matters, so that a broken file of another cluster fails no command.
     *
     * @param fileOfVariable the settings in the file of {@link ClusterVariables#COMMAND_CONFIG}
     */
    static NamedCluster choose(
            Options options, ClusterVariables variables, Supplier<Optional<ClientSettings>> fileOfVariable) {
        Optional<Address> brokers = options.bootstrap().map(text -> new Address("--bootstrap-server", text));
        Optional<Address> zooKeeper = options.zooKeeper().map(text -> new Address("--zookeeper", text.strip()));
        if (brokers.isPresent() || zooKeeper.isPresent() || options.hasDirectory()) {
            return new NamedCluster(brokers, zooKeeper, options.file(), false, false, List.of());
        }
        brokers = serversIn(options.file(), "--command-config");
        if (brokers.isPresent()) {
            return new NamedCluster(brokers, zooKeeper, options.file(), false, true, List.of());
        }
        return byVariables(variables, options.file(), options.file().or(fileOfVariable));
    }

    /** @param settings those of {@code givenFile}, or else of the variable's file */
    private static NamedCluster byVariables(
            ClusterVariables variables, Optional<ClientSettings> givenFile, Optional<ClientSettings> settings) {
        Optional<Address> brokers = variables.bootstrap().map(text -> new Address(ClusterVariables.BOOTSTRAP, text));
        Optional<Address> zooKeeper = variables.zooKeeper().map(text -> new Address(ClusterVariables.ZOOKEEPER, text));
        Optional<ClientSettings> namingFile = brokers.isEmpty() && zooKeeper.isEmpty() ? settings : givenFile;
        String source = givenFile.isPresent() ? "--command-config" : ClusterVariables.COMMAND_CONFIG;
        Optional<Address> servers = serversIn(namingFile, source);

        List<String> nearMisses = new ArrayList<>();
        if (servers.isEmpty()) {
            namingFile.ifPresent(file -> nearMisses.addAll(nearMissesIn(file, source, variables)));
        }
        // A variable that is meant for another program may repeat the servers of the file.
        Optional<String> plural = variables.misspeltBootstrap();
        if (brokers.isEmpty()
                && plural.isPresent()
                && !plural.equals(servers.map(each -> each.text().strip()))) {
            nearMisses.add(ClusterVariables.MISSPELT_BOOTSTRAP + " names no cluster; rename it to "
                    + ClusterVariables.BOOTSTRAP);
        }
        return new NamedCluster(
                brokers.or(() -> servers), zooKeeper, settings, true, servers.isPresent(), List.copyOf(nearMisses));
    }

    private static Optional<Address> serversIn(Optional<ClientSettings> file, String source) {
        return file.map(each -> each.kafka().get(SERVERS)).map(text -> new Address(SERVERS + " in " + source, text));
    }

    /** Returns the near misses among the keys of a file that has no servers. */
    private static List<String> nearMissesIn(ClientSettings file, String source, ClusterVariables variables) {
        Stream<String> misspelt = file.kafka().keySet().stream()
                .filter(MISSPELT_SERVERS.asMatchPredicate())
                .sorted()
                .map(key -> key + " in " + source + " names no cluster; rename it to " + SERVERS);
        // A broker's own file may serve as the login for the ZooKeeper that the variable names.
        Optional<String> zooKeeper = file.zooKeeperConnect()
                .filter(connect -> !variables.zooKeeper().equals(Optional.of(connect)))
                .map(connect ->
                        "zookeeper.connect in " + source + " names no cluster; give its value with --zookeeper");
        return Stream.concat(misspelt, zooKeeper.stream()).toList();
    }

    /** Says that the two addresses lead to different clusters, and how to correct that. */
    String describe(ClusterMatch.Different different) {
        return addresses().orElseThrow() + " are not one cluster: " + different.evidence()
                + "; correct or unset one of the variables";
    }

    /** The addresses with their sources; empty for a local cluster. */
    Optional<String> addresses() {
        return Optional.of(Stream.concat(brokers.stream(), zooKeeper.stream())
                        .map(Address::toString)
                        .collect(Collectors.joining(" and ")))
                .filter(text -> !text.isEmpty());
    }
}
