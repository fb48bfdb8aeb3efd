package io.regent.lab.drill.system;

import io.regent.cli.cluster.ClusterState;
import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The connections of a local cluster, each over a {@link Link} of its own, so that one node can be cut off from the others.
 *
 * <p>A broker chooses the listener by which it reaches the others with its own inter.broker.listener.name. So each broker gets a
 * listener for each other one: at {@code FROM_2} only broker 2 connects. Brokers of Apache Kafka do the same.
 *
 * <p>One thread.
 */
final class ProxyNetwork implements Network {
    private static final String HOST = "127.0.0.1:";

    /** A link and the two nodes that it connects; {@code from} is 0 for clients, {@code to} is 0 for ZooKeeper. */
    private record Route(int from, int to, Link link) {
        boolean touches(int broker, boolean zooKeeperOnly) {
            return zooKeeperOnly ? from == broker && to == 0 : from == broker || to == broker;
        }
    }

    private final List<Route> routes = new ArrayList<>();
    private final Map<Integer, Map<String, String>> settings = new LinkedHashMap<>();
    private final Iterator<Integer> ports;
    private final String protocol;

    /**
     * Opens a link for each pair of nodes.
     *
     * @param state the brokers' ports are those at which clients connect
     * @param controllerPorts in KRaft mode the port of each controller, by the node's id; empty with ZooKeeper
     * @param protocol the security protocol of the brokers' listeners, and the name of the one for clients
     */
    ProxyNetwork(ClusterState state, SortedMap<Integer, Integer> controllerPorts, String protocol) {
        this.protocol = protocol;
        int nodes = state.brokerPorts().size();
        this.ports =
                free(nodes * (3 * nodes + 1 + state.zooKeeperPorts().size())).iterator();
        state.brokerPorts().forEach((id, port) -> settings.put(id, listeners(id, port, state)));
        settings.forEach((id, own) -> {
            if (state.hasZooKeeper()) {
                own.put("zookeeper.connect", zooKeepersOf(id, state.zooKeeperPorts()));
            }
            if (!controllerPorts.isEmpty()) {
                own.put("listeners", own.get("listeners") + ",CONTROLLER://" + HOST + controllerPorts.get(id));
                own.put(
                        "listener.security.protocol.map",
                        own.get("listener.security.protocol.map") + ",CONTROLLER:PLAINTEXT");
                own.put("controller.quorum.voters", votersFor(id, controllerPorts));
            }
        });
    }

    private static List<Integer> free(int count) {
        try {
            return FreePorts.free(count);
        } catch (IOException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private Map<String, String> listeners(int broker, int clientPort, ClusterState state) {
        Map<String, String> bound = new LinkedHashMap<>();
        Map<String, String> advertised = new LinkedHashMap<>();
        int behind = ports.next();
        bound.put(protocol, HOST + behind);
        advertised.put(protocol, HOST + open(0, broker, clientPort, behind));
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
        return servers.stream()
                .map(port -> HOST + open(broker, 0, ports.next(), port))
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
        routes.add(new Route(from, to, new Link(port, serverPort)));
        return port;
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
    public void cut(int broker, boolean fromZooKeeperOnly) {
        routes.stream()
                .filter(route -> route.touches(broker, fromZooKeeperOnly))
                .forEach(route -> route.link().cut());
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
