package io.regent.admin.silences;

import io.regent.admin.operations.OperatedCluster;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.SilenceDayZnode;
import io.regent.metadata.znode.SilenceDayZnode.Name;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.Znode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The records of all nodes.
 *
 * @param sessions the ZooKeeper session of each registered node, by the name of its registration
 * @param unreadable why records were left out
 */
public record StoredSilences(Map<Name, SilenceDayZnode> days, Map<String, Long> sessions, List<String> unreadable) {

    /** Each znode has a request of its own, since a batch could exceed the size limit of a response. */
    private static final int READS_IN_FLIGHT = 20;

    public static StoredSilences read(OperatedCluster cluster) {
        Map<Name, SilenceDayZnode> days = new HashMap<>();
        List<String> unreadable = new ArrayList<>();
        for (Znode znode : children(cluster, SilenceDayZnode.PARENT)) {
            try {
                for (Name name : SilenceDayZnode.names(List.of(nameOf(znode)))) {
                    days.put(name, SilenceDayZnode.decode(znode.path(), znode.data()));
                }
            } catch (BadZnodeException e) {
                unreadable.add(e.getMessage());
            }
        }
        Map<String, Long> sessions = new HashMap<>();
        for (String parent : List.of(BrokerZnode.PARENT, RegentNodeZnodes.CONTROLLERS)) {
            children(cluster, parent).forEach(znode -> sessions.put(nameOf(znode), znode.owner()));
        }
        return new StoredSilences(days, sessions, unreadable);
    }

    private static String nameOf(Znode znode) {
        return znode.path().substring(znode.path().lastIndexOf('/') + 1);
    }

    private static List<Znode> children(OperatedCluster cluster, String parent) {
        List<Optional<Znode>> read = cluster.await(RetriedCall.call(
                cluster.session(),
                handle -> handle.children(parent)
                        .thenCompose(names ->
                                Calls.pipeline(names, READS_IN_FLIGHT, name -> handle.read(parent + "/" + name)))));
        return read.stream().flatMap(Optional::stream).toList();
    }

    /** Whether this record is the last one of a node that still runs, and the peer is still there to be watched. */
    boolean continues(Name name, int peer) {
        return sessions.containsKey(Integer.toString(peer))
                && sessions.getOrDefault(Integer.toString(name.node()), 0L)
                        == days.get(name).session()
                && !days.containsKey(new Name(name.date().plusDays(1), name.node()));
    }
}
