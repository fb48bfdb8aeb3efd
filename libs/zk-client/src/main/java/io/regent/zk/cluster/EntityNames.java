package io.regent.zk.cluster;

import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lists the entities that have configuration overrides in ZooKeeper.
 *
 * <p>Stateless; any thread. Futures complete on the session's thread.
 */
public final class EntityNames {
    static final String CLIENTS = "/clients";

    private EntityNames() {}

    /** The names of all entities of a type. For users this includes their clients, as {@code USER/clients/CLIENT}. */
    public static CompletableFuture<List<String>> read(ZkHandle handle, EntityType type, int maxInFlight) {
        CompletableFuture<List<String>> names = handle.children(type.parent());
        return type == EntityType.USERS ? names.thenCompose(users -> withClients(handle, users, maxInFlight)) : names;
    }

    private static CompletableFuture<List<String>> withClients(ZkHandle handle, List<String> users, int maxInFlight) {
        return Calls.pipeline(
                        users, maxInFlight, user -> handle.children(ConfigZnode.path(EntityType.USERS, user) + CLIENTS))
                .thenApply(clients -> {
                    List<String> all = new ArrayList<>(users);
                    for (int i = 0; i < users.size(); i++) {
                        String prefix = users.get(i) + CLIENTS + "/";
                        clients.get(i).forEach(client -> all.add(prefix + client));
                    }
                    return all;
                });
    }
}
