package io.regent.cli.backup;

import io.regent.admin.backup.ZnodeStore;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Output;
import io.regent.cli.client.ClientOptions;
import io.regent.zk.client.ZkSettings;

/** Opens the ZooKeeper that a command's options name. The caller closes each result. */
final class Stores {
    private Stores() {}

    static ZnodeStore of(OperatedCluster cluster, Output output) {
        ZkSettings settings = cluster.session().settings();
        return new ZnodeStore(settings.connect(), settings.security(), output);
    }

    /** No broker can be asked for the address, and a restore must not go to a default. */
    static ZnodeStore ofStoppedCluster(ClientOptions client, Output output) {
        String connect = client.zooKeeper()
                .orElseThrow(() -> new CommandFailure(
                        "give --zookeeper with the brokers' zookeeper.connect, including its chroot path"));
        return new ZnodeStore(connect, client.settings().zooKeeper(), output);
    }
}
