package io.regent.controller.search;

import static io.regent.controller.search.RegentTerm.PARTITION;

import io.regent.controller.event.StoredHistory;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionGroup;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.LeaderClaimsZnode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What Regent's controller has stored under {@code /regent} for the next term. Immutable.
 *
 * @param state the state that the claims belong to
 */
record RegentZnodes(KnownBrokers known, LeaderClaims claims, PartitionState state) {

    static final RegentZnodes NONE = new RegentZnodes(KnownBrokers.NONE, LeaderClaims.NONE, PartitionState.NONE);

    static RegentZnodes writtenFrom(ClusterImage image) {
        return new RegentZnodes(image.knownBrokers(), image.claims(PARTITION), image.state(PARTITION));
    }

    StoredHistory history() {
        SortedMap<PartitionGroup, LeaderClaimsZnode.Content> groups = new TreeMap<>();
        if (!claims.isEmpty()) {
            LeaderClaimsZnode.Entry entry = new LeaderClaimsZnode.Entry(
                    PARTITION.partition(), state.version(), state.controllerEpoch(), claims);
            groups.put(
                    PartitionGroup.of(PARTITION), new LeaderClaimsZnode.Content(RegentTerm.TOPIC_ID, List.of(entry)));
        }
        return new StoredHistory(known, groups, Operations.NONE, true);
    }

    void addTo(Fingerprint print, List<Node> nodes) {
        if (!claims.isEmpty()) {
            print.add(claims.kafkaIsr()).add(claims.doubtful());
        }
        print.add(known.isKept());
        for (Node node : nodes) {
            print.add(known.entry(node.id).isPresent())
                    .add(known.has(node.id, node.epoch))
                    .add(node.isRegent() && node.hasSession() && known.has(node.id, node.previousEpoch))
                    .add(node.isRegent() && known.has(node.id, node.lastCleanEpoch));
        }
    }
}
