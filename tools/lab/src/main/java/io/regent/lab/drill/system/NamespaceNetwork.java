package io.regent.lab.drill.system;

import io.regent.admin.common.CommandFailure;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.NodeLauncher;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts each broker in a network namespace of its own, and a router between them in another, which drops the packets of
 * a broker that is cut off. ZooKeeper and the drill's clients stay in the machine's network, at two addresses of a
 * device that leads to the router. ZooKeeper servers that can be cut off with their hosts have namespaces too.
 *
 * <p>One thread.
 */
final class NamespaceNetwork implements Network {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceNetwork.class);
    private static final int FIRST_BROKER_ADDRESS = 10;
    private static final int FIRST_SERVER_ADDRESS = 100;

    /** The router applies the rule with the lower number first. */
    private static final String PASS = " priority 1 lookup main";

    private static final String DROP = " priority 2 blackhole";

    /**
     * The subnet is in the range reserved for network tests (RFC 2544). It is chosen at random, since several drills
     * may run at once.
     */
    private final String subnet = "198.19." + ThreadLocalRandom.current().nextInt(256) + ".";

    private final String clientHost = subnet + 1;
    private final String zooKeeperHost = subnet + 2;
    private final String routerHost = subnet + 254;
    private final Namespace router = new Namespace();
    private final Map<NodeName, Namespace> nodes = new HashMap<>();
    private final List<String> rules = new ArrayList<>();

    private NamespaceNetwork() throws IOException {}

    /**
     * Creates the network. Returns empty if it cannot be created or does not work; nothing is left behind in that case.
     */
    static Optional<Network> open(Set<Integer> brokerIds, List<NodeName> hostedServers) {
        NamespaceNetwork network = null;
        try {
            network = new NamespaceNetwork();
            network.connectMachine();
            for (int id : brokerIds) {
                network.connect(NodeName.broker(id));
            }
            for (NodeName server : hostedServers) {
                network.connect(server);
            }
            network.tryOut(Collections.min(brokerIds));
            return Optional.of(network);
        } catch (IOException | CommandFailure e) {
            LOG.debug("Cannot use network namespaces; falling back to proxies: {}", e.getMessage());
            if (network != null) {
                network.close();
            }
            return Optional.empty();
        }
    }

    private void connectMachine() throws IOException {
        String device = "regent" + router.pid();
        Namespace.runOutside(
                // No route but the default one may lead to the subnet yet.
                "test -z \"$(ip route list root " + subnet + "0/24; ip route list match " + clientHost
                        + " | grep -v ^default)\"",
                "ip link add name " + device + " type veth peer name machine netns " + router.pid(),
                up(device, clientHost),
                up(device, zooKeeperHost),
                throughRouter(device, clientHost));
        router.run(
                "echo 1 >/proc/sys/net/ipv4/ip_forward",
                up("machine", routerHost),
                "ip route add " + subnet + "0/30 dev machine");
    }

    private void connect(NodeName node) throws IOException {
        Namespace own = new Namespace();
        nodes.put(node, own);
        String device = node.toString();
        router.run(
                "ip link add name " + device + " type veth peer name router netns " + own.pid(),
                up(device, routerHost),
                "ip route add " + hostOf(node) + " dev " + device);
        own.run(up("router", hostOf(node)), throughRouter("router", hostOf(node)));
    }

    private static String up(String device, String host) {
        return "ip address add " + host + " dev " + device + "; ip link set dev " + device + " up";
    }

    private String throughRouter(String device, String from) {
        return "ip route add " + subnet + "0/24 via " + routerHost + " dev " + device + " onlink src " + from;
    }

    /**
     * Tests the network, because the kernel may lack routing rules, and the machine's firewall may keep brokers from
     * ZooKeeper.
     */
    private void tryOut(int broker) throws IOException {
        cut(Site.broker(broker));
        restore();
        try (ServerSocket server = new ServerSocket()) {
            server.bind(new InetSocketAddress(zooKeeperHost, 0));
            nodes.get(NodeName.broker(broker))
                    .run("timeout 5 bash -c ': </dev/tcp/" + zooKeeperHost + "/" + server.getLocalPort() + "'");
        }
    }

    private String hostOf(NodeName node) {
        return subnet
                + (node.isBroker()
                        ? FIRST_BROKER_ADDRESS + node.brokerId()
                        : FIRST_SERVER_ADDRESS + node.zooKeeperNumber());
    }

    @Override
    public String name() {
        return "network namespaces";
    }

    @Override
    public LocalCluster cluster(ClusterFiles files, NodeLauncher launcher, ClusterState state) {
        Map<NodeName, String> hosts = new HashMap<>();
        Map<Path, List<String>> prefixes = new HashMap<>();
        state.zooKeepers().forEach(server -> hosts.put(server, zooKeeperHost));
        nodes.forEach((node, namespace) -> {
            hosts.put(node, hostOf(node));
            prefixes.put(
                    files.properties(node), namespace.enter(node.isBroker() ? List.of() : withReachableBeans(node)));
        });
        return new LocalCluster(files, new EnteringLauncher(launcher, prefixes), state.at(hosts));
    }

    /**
     * The JMX agent that {@link LocalEnsemble} starts would otherwise accept connections only from the server's own
     * namespace.
     */
    private List<String> withReachableBeans(NodeName server) {
        return List.of(
                "env",
                "JDK_JAVA_OPTIONS=" + System.getenv().getOrDefault("JDK_JAVA_OPTIONS", "")
                        + " -Dcom.sun.management.jmxremote -Dcom.sun.management.jmxremote.local.only=false -Djava.rmi.server.hostname="
                        + hostOf(server));
    }

    @Override
    public void cut(Site site) {
        List<String> inside = site.nodes().stream().map(this::hostOf).toList();
        add(Stream.concat(between(inside, inside, PASS), between(inside, List.of("all"), DROP))
                .toList());
    }

    @Override
    public void cutFromZooKeeper(int broker) {
        List<String> servers = Stream.concat(
                        Stream.of(zooKeeperHost),
                        nodes.keySet().stream().filter(node -> !node.isBroker()).map(this::hostOf))
                .toList();
        add(between(List.of(hostOf(NodeName.broker(broker))), servers, DROP).toList());
    }

    /** The rules for the packets between two groups of addresses, in both directions. */
    private static Stream<String> between(List<String> these, List<String> those, String action) {
        return these.stream()
                .flatMap(one -> those.stream()
                        .flatMap(other -> Stream.of(
                                "from " + one + " to " + other + action, "from " + other + " to " + one + action)))
                .distinct();
    }

    private void add(List<String> added) {
        changeRules("add", added);
        rules.addAll(added);
    }

    @Override
    public void restore() {
        if (!rules.isEmpty()) {
            changeRules("delete", rules.reversed());
            rules.clear();
        }
    }

    /** One process changes all rules, so that the nodes of a site are lost at the same moment. */
    private void changeRules(String verb, List<String> changed) {
        try {
            router.run(
                    "ip -batch - <<END",
                    changed.stream().map(rule -> "rule " + verb + " " + rule).collect(Collectors.joining("\n")),
                    "END");
        } catch (IOException e) {
            throw new CommandFailure("cannot change the drill's network: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(Namespace::close);
        router.close();
    }

    /**
     * Starts each node in its namespace by prefixing its command. The prefixes are keyed by the node's properties file.
     */
    private record EnteringLauncher(NodeLauncher launcher, Map<Path, List<String>> prefixes) implements NodeLauncher {
        @Override
        public String name() {
            return launcher.name();
        }

        @Override
        public List<String> zooKeeperCommand(Path properties) {
            return entering(properties, launcher.zooKeeperCommand(properties));
        }

        @Override
        public List<String> brokerCommand(Path properties) {
            return entering(properties, launcher.brokerCommand(properties));
        }

        private List<String> entering(Path properties, List<String> command) {
            return Stream.concat(prefixes.getOrDefault(properties, List.of()).stream(), command.stream())
                    .toList();
        }
    }
}
