package io.regent.admin.check;

import io.regent.broker.BrokerConfig;
import io.regent.controller.port.BrokerSurvey;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * What the check has read of a node and of its cluster. Immutable.
 *
 * @param nodeId the configured id, or that of the log directories; -1 if it is to be generated
 * @param activeController the id in {@code /controller}
 * @param brokers the registered brokers by id; Regent's have a mark
 * @param controllers Regent's registered nodes without the broker role, by id
 * @param preferred the ids of Regent's preferred controllers
 * @param surveys by broker id; empty if the node's own settings allow no connection
 * @param image empty if the cluster could not be loaded
 */
record Observation(
        BrokerConfig config,
        int nodeId,
        String clusterId,
        Optional<Integer> activeController,
        SortedMap<Integer, BrokerRegistration> brokers,
        SortedMap<Integer, BrokerRegistration> controllers,
        SortedSet<Integer> preferred,
        Map<Integer, BrokerSurvey> surveys,
        Optional<ClusterImage> image) {}
