package io.regent.zk.store;

import io.regent.metadata.znode.BadZnodeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Where the values of a {@link SharedStore} and the notifications of their changes are in ZooKeeper, and their formats.
 * Stateless.
 */
public interface ZnodeLayout<K, V> {
    /** @param sequencePath the path to create; ZooKeeper appends the sequence number */
    @SuppressWarnings("ArrayRecordComponent")
    record Notification(String sequencePath, byte[] data) {}

    /** The znodes whose children hold values, each with the function from a child's name to its key. */
    Map<String, Function<String, K>> parents();

    /** The znodes whose children are notifications. */
    List<String> notificationParents();

    String path(K key);

    byte[] encode(V value);

    /** Empty if the znode counts as absent. */
    Optional<V> decode(K key, byte[] data) throws BadZnodeException;

    Notification notification(K key);

    /** The key that the notification at this path names. */
    K notified(String path, byte[] data) throws BadZnodeException;
}
