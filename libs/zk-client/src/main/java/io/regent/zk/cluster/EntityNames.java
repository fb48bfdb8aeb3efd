package io.regent.zk.cluster;

import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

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
        List<String> parents = users.stream()
                .map(user -> ConfigZnode.path(EntityType.USERS, user) + CLIENTS)
                .toList();
        // Few users have clients. Reading their parents in batches costs far less than listing each.
        return Calls.readAll(handle, parents, maxInFlight).thenCompose(found -> {
            List<Integer> owners = IntStream.range(0, users.size())
                    .filter(index -> found.get(index).isPresent())
                    .boxed()
                    .toList();
            return Calls.pipeline(owners, maxInFlight, index -> handle.children(parents.get(index)))
                    .thenApply(clients -> {
                        List<String> all = new ArrayList<>(users);
                        for (int i = 0; i < owners.size(); i++) {
                            String prefix = users.get(owners.get(i)) + CLIENTS + "/";
                            clients.get(i).forEach(client -> all.add(prefix + client));
                        }
                        return all;
                    });
        });
    }
}
