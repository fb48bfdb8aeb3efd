package io.regent.lab.drill.system;

import io.regent.cli.cluster.ClusterFiles;
import io.regent.cli.cluster.ClusterState;
import io.regent.cli.cluster.LocalCluster;
import io.regent.cli.cluster.NodeName;
import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.NodeLauncher;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Each broker in a network namespace of its own, and a router between them in another, which drops the packets of a broker that is
 * cut off. ZooKeeper and the drill's clients stay in the machine's network, at two addresses of a device that leads to the router.
 *
 * <p>One thread.
 */
final class NamespaceNetwork implements Network {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceNetwork.class);
    private static final int FIRST_BROKER_ADDRESS = 10;

    /** From the address range reserved for network tests (RFC 2544). Random, since several drills may run at once. */
    private final String subnet = "198.19." + ThreadLocalRandom.current().nextInt(256) + ".";

    private final String clientHost = subnet + 1;
    private final String zooKeeperHost = subnet + 2;
    private final String routerHost = subnet + 254;
    private final Namespace router = new Namespace();
    private final Map<Integer, Namespace> brokers = new HashMap<>();
    private final List<String> dropped = new ArrayList<>();

    private NamespaceNetwork() throws IOException {}

    /** Empty if the network cannot be created or does not work; nothing is left behind in that case. */
    static Optional<Network> open(Set<Integer> brokerIds) {
        NamespaceNetwork network = null;
        try {
            network = new NamespaceNetwork();
            network.connectMachine();
            for (int id : brokerIds) {
                network.connectBroker(id);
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

    private void connectBroker(int id) throws IOException {
        Namespace broker = new Namespace();
        brokers.put(id, broker);
        String device = "broker" + id;
        router.run(
                "ip link add name " + device + " type veth peer name router netns " + broker.pid(),
                up(device, routerHost),
                "ip route add " + hostOf(id) + " dev " + device);
        broker.run(up("router", hostOf(id)), throughRouter("router", hostOf(id)));
    }

    private static String up(String device, String host) {
        return "ip address add " + host + " dev " + device + "; ip link set dev " + device + " up";
    }

    private String throughRouter(String device, String from) {
        return "ip route add " + subnet + "0/24 via " + routerHost + " dev " + device + " onlink src " + from;
    }

    /** The kernel may lack routing rules, and the machine's firewall may keep brokers from ZooKeeper. */
    private void tryOut(int broker) throws IOException {
        cut(broker, false);
        restore();
        try (ServerSocket server = new ServerSocket()) {
            server.bind(new InetSocketAddress(zooKeeperHost, 0));
            brokers.get(broker)
                    .run("timeout 5 bash -c ': </dev/tcp/" + zooKeeperHost + "/" + server.getLocalPort() + "'");
        }
    }

    private String hostOf(int broker) {
        return subnet + (FIRST_BROKER_ADDRESS + broker);
    }

    @Override
    public String name() {
        return "network namespaces";
    }

    @Override
    public LocalCluster cluster(ClusterFiles files, NodeLauncher launcher, ClusterState state) {
        Map<NodeName, String> hosts = new HashMap<>();
        Map<Path, Namespace> byProperties = new HashMap<>();
        state.zooKeepers().forEach(server -> hosts.put(server, zooKeeperHost));
        brokers.forEach((id, namespace) -> {
            hosts.put(NodeName.broker(id), hostOf(id));
            byProperties.put(files.properties(NodeName.broker(id)), namespace);
        });
        return new LocalCluster(files, new EnteringLauncher(launcher, byProperties), state.at(hosts));
    }

    @Override
    public void cut(int broker, boolean fromZooKeeperOnly) {
        String others = fromZooKeeperOnly ? zooKeeperHost : "all";
        List<String> packets =
                List.of("from " + hostOf(broker) + " to " + others, "from " + others + " to " + hostOf(broker));
        changeRules("add", packets);
        dropped.addAll(packets);
    }

    @Override
    public void restore() {
        changeRules("delete", dropped);
        dropped.clear();
    }

    private void changeRules(String verb, List<String> packets) {
        try {
            router.run(packets.stream()
                    .map(each -> "ip rule " + verb + " " + each + " blackhole")
                    .toArray(String[]::new));
        } catch (IOException e) {
            throw new CommandFailure("cannot change the drill's network: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        brokers.values().forEach(Namespace::close);
        router.close();
    }

    /** Starts each broker in its namespace. */
    private record EnteringLauncher(NodeLauncher launcher, Map<Path, Namespace> byProperties) implements NodeLauncher {
        @Override
        public String name() {
            return launcher.name();
        }

        @Override
        public List<String> zooKeeperCommand(Path properties) {
            return launcher.zooKeeperCommand(properties);
        }

        @Override
        public List<String> brokerCommand(Path properties) {
            return byProperties.get(properties).enter(launcher.brokerCommand(properties));
        }
    }
}
