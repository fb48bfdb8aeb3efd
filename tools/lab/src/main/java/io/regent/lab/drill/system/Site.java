package io.regent.lab.drill.system;

import io.regent.local.cluster.NodeName;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes that fail together: those of one host, or of one rack. Host N has broker N and, if there is one, ZooKeeper
 * server N. The hosts are dealt to the racks in turn. Immutable.
 *
 * @param brokers their ids
 * @param servers the numbers of its ZooKeeper servers
 */
public record Site(List<Integer> brokers, List<Integer> servers) {
    public static final int RACKS = 3;

    /** A broker that fails alone. */
    public static Site broker(int id) {
        return new Site(List.of(id), List.of());
    }

    /** The host of a broker, in a cluster with so many ZooKeeper servers. */
    public static Site host(int broker, int servers) {
        return new Site(List.of(broker), broker <= servers ? List.of(broker) : List.of());
    }

    /** The rack of a broker, in a cluster with so many brokers and ZooKeeper servers. */
    public static Site rack(int broker, int brokers, int servers) {
        return new Site(hostsInRackOf(broker, brokers), hostsInRackOf(broker, servers));
    }

    /** The {@code broker.rack} of a host's broker. */
    static String rackOf(int host) {
        return "rack-" + ((host - 1) % RACKS + 1);
    }

    private static List<Integer> hostsInRackOf(int host, int hosts) {
        return IntStream.rangeClosed(1, hosts)
                .filter(other -> rackOf(other).equals(rackOf(host)))
                .boxed()
                .toList();
    }

    List<NodeName> nodes() {
        return Stream.concat(
                        servers.stream().map(NodeName::zooKeeper),
                        brokers.stream().map(NodeName::broker))
                .toList();
    }
}
