package io.regent.admin.inventory;

import io.regent.admin.operations.BrokerQueries;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.reading.Software;
import io.regent.controller.zk.store.ClusterReader;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.BrokerRegistration;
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
 */
record Registry(Map<Integer, Member> nodes, BrokerMarks marks) {
    /** @param listener empty if it has none with the command's security protocol */
    record Member(Optional<Node> listener, Optional<String> rack, boolean isControllerOnly, boolean isRegent) {
        Software software() {
            return new Software(isRegent ? Software.REGENT : Software.KAFKA, Optional.empty(), false);
        }
    }

    static Registry read(OperatedCluster cluster) {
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
        return new Registry(nodes, cluster.read().marks());
    }
}
