package io.regent.admin.inventory;

import io.regent.admin.operations.BrokerQueries;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.reading.Software;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.controller.zk.store.ClusterReader;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.KnownBrokers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;

/**
 * What ZooKeeper knows about the nodes beyond the brokers' metadata. Immutable.
 *
 * @param nodes the registered brokers and controller-only nodes, by id
 * @param known the controller's record, which has the last address of a broker that is down
 */
public record Registry(Map<Integer, Member> nodes, BrokerMarks marks, KnownBrokers known) {
    static final String STILL_REGISTERED =
            "is still registered in ZooKeeper but does not respond, so it may be hung, be cut off, or have just died";

    /** @param listener empty if it has none with the command's security protocol */
    public record Member(Optional<Node> listener, Optional<String> rack, boolean isControllerOnly, boolean isRegent) {
        Software software() {
            return new Software(isRegent ? Software.REGENT : Software.KAFKA, Optional.empty(), false);
        }
    }

    public static Registry read(OperatedCluster cluster) {
        ClusterReader.Members members = cluster.members();
        List<BrokerRegistration> all = Stream.concat(members.brokers().stream(), members.controllers().stream())
                .toList();
        BrokerQueries queries = cluster.queries(all);
        Map<Integer, Member> nodes = new HashMap<>();
        for (BrokerRegistration node : all) {
            boolean isControllerOnly = members.controllers().contains(node);
            nodes.put(
                    node.id(),
                    new Member(
                            queries.endpoint(node).map(at -> new Node(node.id(), at.host(), at.port())),
                            node.rack(),
                            isControllerOnly,
                            isControllerOnly || node.tag().isPresent()));
        }
        OperationZnodes.Stored stored = cluster.read();
        return new Registry(nodes, stored.marks(), stored.known());
    }

    /** Says what is known of a broker that the metadata lacks, as a sentence without its subject. */
    public Optional<String> absenceOf(int id) {
        if (marks.isInMaintenance(id)) {
            return Optional.of("is in maintenance" + (nodes.containsKey(id) ? ", and " + STILL_REGISTERED : ""));
        }
        return nodes.containsKey(id) ? Optional.of(STILL_REGISTERED) : Optional.empty();
    }
}
