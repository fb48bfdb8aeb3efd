package io.regent.container;

import io.regent.admin.common.CommandFailure;
import io.regent.broker.BrokerConfig;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.common.ScramCredentials;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.zk.cluster.EntityConfigs;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.utils.Sanitizer;

/** Stores SCRAM users in ZooKeeper before the broker starts, since brokers may log in to each other with them. */
final class ScramUsers {

    private ScramUsers() {}

    /** Replaces the credentials of these users, and keeps their quotas. Blocks. */
    static void store(Map<String, String> passwords, BrokerConfig config) {
        ClusterConnection cluster = ClusterConnection.open(config);
        try {
            EntityConfigs configs = new EntityConfigs(cluster.session());
            passwords.forEach((user, password) -> {
                Map<String, String> credentials =
                        ScramCredentials.of(ScramMechanism.mechanismNames(), password, ScramCredentials.MIN_ITERATIONS);
                configs.change(ConfigZnode.EntityType.USERS, Sanitizer.sanitize(user), stored -> {
                            Map<String, String> all = new HashMap<>(stored);
                            all.putAll(credentials);
                            return all;
                        })
                        .join();
            });
        } catch (CompletionException e) {
            throw new CommandFailure(
                    "cannot store the users of KAFKA_CLIENT_USERS in ZooKeeper: "
                            + e.getCause().getMessage(),
                    e);
        } finally {
            cluster.connection().close();
        }
    }
}
