package io.regent.cli.user;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.users.BrokerUsers;
import io.regent.admin.users.Users;
import io.regent.admin.users.ZooKeeperUsers;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.RequestTimeout;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Chooses between brokers and ZooKeeper for {@code regent user}. Filled by the command line; one thread. */
final class UserOptions {

    @Option(
            names = "--zookeeper",
            paramLabel = "CONNECT",
            description =
                    "Use ZooKeeper instead of brokers, as before the first broker has started: the cluster's zookeeper.connect, with its chroot path.")
    private String zooKeeper;

    @Mixin
    private RequestTimeout timeout;

    /** The caller closes the result. */
    Users open(ClientOptions client, boolean createsChroot) {
        if (zooKeeper == null) {
            return new BrokerUsers(client.connect(timeout.get()));
        }
        if (zooKeeper.isBlank()) {
            throw new CommandFailure("--zookeeper is empty; give host:port, with the chroot path if there is one");
        }
        OperatedCluster cluster =
                OperatedCluster.openForUsers(zooKeeper.strip(), client.settingsForZooKeeper(), createsChroot);
        try {
            if (!cluster.exists()) {
                client.warn("no broker has started with zookeeper.connect=" + zooKeeper + " yet");
            }
            return new ZooKeeperUsers(cluster);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }
}
