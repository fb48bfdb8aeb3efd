package io.regent.lab.drill.system;

import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.NodeName;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Routes each connection of a local cluster over a {@link ProxyRoute} of its own, so that one node can be cut off from
 * the others.
 *
 * <p>In both Regent and Apache Kafka, a broker connects to the listener that its own inter.broker.listener.name names.
 * So each broker gets one listener per peer: only broker 2 connects to {@code FROM_2}.
 *
 * <p>Not thread-safe.
 */
final class ProxyNetwork implements Network {
    private static final String HOST = "127.0.0.1:";

    /** Stands for the drill's clients, since no broker has this id. */
    private static final NodeName CLIENTS = NodeName.broker(0);

    /** A link and the two nodes that it connects. */
    private record Route(NodeName from, NodeName to, ProxyRoute link) {}

    private final Map<NodeName, Map<String, String>> serverSettings = new HashMap<>();
    private final List<Route> routes = new ArrayList<>();
    private final Map<Integer, Map<String, String>> settings = new LinkedHashMap<>();
    private final Iterator<Integer> ports;
    private final String protocol;

    /**
     * Opens a link for each pair of nodes.
     *
     * @param state the cluster, with the ports to which clients connect
     * @param controllerPorts in KRaft mode the port of each controller, by the node's id; empty with ZooKeeper
     * @param hostedServers the ZooKeeper servers that can be cut off with their hosts
     * @param protocol the security protocol of the brokers' listeners, and the name of the one for clients
     */
    ProxyNetwork(
            ClusterState state,
            SortedMap<Integer, Integer> controllerPorts,
            List<NodeName> hostedServers,
            String protocol) {
        this.protocol = protocol;
        int nodes = state.brokerPorts().size();
        this.ports = OwnCluster.freePorts(
                        nodes * (3 * nodes + 1 + state.zooKeeperPorts().size())
                                + 2 * hostedServers.size() * hostedServers.size())
                .iterator();
        connect(hostedServers);
        state.brokerPorts().forEach((id, port) -> settings.put(id, listeners(id, port, state)));
        settings.forEach((id, own) -> {
            if (state.hasZooKeeper()) {
                own.put("zookeeper.connect", zooKeepersOf(id, state.zooKeeperPorts()));
            }
            if (controllerPorts.containsKey(id)) {
                own.put("listeners", own.get("listeners") + ",CONTROLLER://" + HOST + controllerPorts.get(id));
            }
            if (!controllerPorts.isEmpty()) {
                own.put(
                        "listener.security.protocol.map",
                        own.get("listener.security.protocol.map") + ",CONTROLLER:PLAINTEXT");
                own.put("controller.quorum.voters", votersFor(id, controllerPorts));
            }
        });
    }

    private Map<String, String> listeners(int broker, int clientPort, ClusterState state) {
        Map<String, String> bound = new LinkedHashMap<>();
        Map<String, String> advertised = new LinkedHashMap<>();
        int behind = ports.next();
        bound.put(protocol, HOST + behind);
        advertised.put(protocol, HOST + open(CLIENTS.brokerId(), broker, clientPort, behind));
        for (int other : state.brokerPorts().keySet()) {
            int port = ports.next();
            bound.put(listenerFor(other), HOST + port);
            advertised.put(
                    listenerFor(other), HOST + (other == broker ? port : open(other, broker, ports.next(), port)));
        }
        Map<String, String> own = new LinkedHashMap<>();
        own.put("listeners", joined(bound, "://"));
        own.put("advertised.listeners", joined(advertised, "://"));
        own.put(
                "listener.security.protocol.map",
                bound.keySet().stream().map(name -> name + ":" + protocol).collect(Collectors.joining(",")));
        own.put("inter.broker.listener.name", listenerFor(broker));
        return own;
    }

    private static String listenerFor(int connectingBroker) {
        return "FROM_" + connectingBroker;
    }

    private static String joined(Map<String, String> listeners, String separator) {
        return listeners.entrySet().stream()
                .map(listener -> listener.getKey() + separator + listener.getValue())
                .collect(Collectors.joining(","));
    }

    private String zooKeepersOf(int broker, List<Integer> servers) {
        return IntStream.range(0, servers.size())
                .mapToObj(index -> HOST
                        + add(
                                NodeName.broker(broker),
                                NodeName.zooKeeper(index + 1),
                                new ProxyRoute(ports.next(), servers.get(index))))
                .collect(Collectors.joining(","));
    }

    private String votersFor(int node, SortedMap<Integer, Integer> controllerPorts) {
        SortedMap<Integer, Integer> seen = new TreeMap<>(controllerPorts);
        seen.replaceAll((id, port) -> id == node ? port : open(node, id, ports.next(), port));
        return seen.entrySet().stream()
                .map(voter -> voter.getKey() + "@" + HOST + voter.getValue())
                .collect(Collectors.joining(","));
    }

    private int open(int from, int to, int port, int serverPort) {
        return add(NodeName.broker(from), NodeName.broker(to), new ProxyRoute(port, serverPort));
    }

    private int add(NodeName from, NodeName to, ProxyRoute link) {
        routes.add(new Route(from, to, link));
        return link.port();
    }

    /** Configures each ZooKeeper server to reach the others' quorum and election ports through links. */
    private void connect(List<NodeName> servers) {
        // Links rewrite the greeting on election ports, which TLS would prevent.
        servers.forEach(server -> serverSettings.put(server, new HashMap<>(Map.of("sslQuorum", "false"))));
        for (NodeName to : servers) {
            int quorum = ports.next();
            int election = ports.next();
            for (NodeName from : servers) {
                String seen = from.equals(to)
                        ? quorum + ":" + election
                        : add(from, to, new ProxyRoute(ports.next(), quorum)) + ":"
                                + add(from, to, new ProxyRoute(ports.next(), election, ProxyNetwork::withoutAddress));
                serverSettings.get(from).put("server." + to.zooKeeperNumber(), HOST + seen);
            }
        }
    }

    /**
     * On an election port, a server sends a version, its number and its own address. The receiver may call back at that
     * address, which would bypass the links. This returns the protocol's older greeting, the number alone, so the
     * receiver uses its own list.
     */
    private static byte[] withoutAddress(InputStream client) throws IOException {
        DataInputStream greeting = new DataInputStream(client);
        greeting.skipNBytes(Long.BYTES);
        byte[] number = greeting.readNBytes(Long.BYTES);
        greeting.skipNBytes(greeting.readInt());
        return number;
    }

    @Override
    public Map<String, String> settingsOfServer(NodeName server) {
        return serverSettings.getOrDefault(server, Map.of());
    }

    @Override
    public String name() {
        return "proxies";
    }

    @Override
    public Map<String, String> settingsOf(int broker) {
        return settings.get(broker);
    }

    @Override
    public List<String> addedListeners() {
        return settings.keySet().stream().map(ProxyNetwork::listenerFor).toList();
    }

    @Override
    public void cut(Site site) {
        List<NodeName> inside = site.nodes();
        cutRoutes(route -> inside.contains(route.from()) != inside.contains(route.to()));
    }

    @Override
    public void cutFromZooKeeper(int broker) {
        cutRoutes(route ->
                route.from().equals(NodeName.broker(broker)) && !route.to().isBroker());
    }

    private void cutRoutes(Predicate<Route> chosen) {
        List<ProxyRoute> links = routes.stream().filter(chosen).map(Route::link).toList();
        links.forEach(ProxyRoute::silence);
        links.forEach(ProxyRoute::cut);
    }

    @Override
    public void restore() {
        routes.forEach(route -> route.link().restore());
    }

    @Override
    public void close() {
        routes.forEach(route -> route.link().close());
    }
}
