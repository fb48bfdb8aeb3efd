package io.regent.lab.drill.system;

import java.util.Map;

/**
 * A cluster that a drill starts on this machine.
 *
 * @param brokers how many
 * @param zooKeepers servers of its ZooKeeper; of no meaning in KRaft mode
 * @param logDirs log directories of each broker
 * @param divisible whether nodes and clients reach each other over a network from which a node can be cut off
 * @param smallDisk whether the last log directory of each broker is a small file system of its own, which can be filled
 * @param secure whether it has TLS, logins and ACLs, as after {@code cluster up --secure}
 * @param overrides settings of each broker
 * @param keep whether to keep the directory, with its logs
 */
public record ClusterShape(
        int brokers,
        int zooKeepers,
        int logDirs,
        boolean divisible,
        boolean smallDisk,
        boolean secure,
        Map<String, String> overrides,
        boolean keep) {}
