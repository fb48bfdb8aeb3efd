package io.regent.broker.cluster.store;

import io.regent.broker.api.group.ZooKeeperOffsets;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.cluster.ClusterZnodes;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Reads and writes the offsets of old consumers that do not use a group coordinator. They are in a znode below
 * {@code /consumers} for each partition of a group, which Kafka's brokers and those consumers use too.
 *
 * <p>Thread-safe. Futures complete on the session's thread, and fail as those of {@link ClusterZnodes}.
 */
public final class ConsumerOffsetZnodes implements ZooKeeperOffsets {

    private final ZkSession session;

    public ConsumerOffsetZnodes(ZkSession session) {
        this.session = session;
    }

    @Override
    public CompletableFuture<OptionalLong> read(String group, TopicPartition partition) {
        String path = path(group, partition);
        return RetriedCall.call(
                session,
                path,
                handle -> handle.read(path)
                        .thenApply(znode -> znode.map(Znode::data)
                                .map(data -> OptionalLong.of(Long.parseLong(new String(data, StandardCharsets.UTF_8))))
                                .orElseGet(OptionalLong::empty)));
    }

    @Override
    public CompletableFuture<Void> write(String group, TopicPartition partition, long offset) {
        String path = path(group, partition);
        byte[] data = Long.toString(offset).getBytes(StandardCharsets.UTF_8);
        return RetriedCall.call(session, path, handle -> set(handle, path, data));
    }

    private static CompletableFuture<Void> set(ZkHandle handle, String path, byte[] data) {
        return handle.set(path, data, -1)
                .handle((version, thrown) -> thrown)
                .thenCompose(thrown -> thrown != null && ZkFailure.of(thrown).is(Code.NONODE)
                        ? create(handle, path, data)
                        : outcome(thrown));
    }

    private static CompletableFuture<Void> create(ZkHandle handle, String path, byte[] data) {
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            // Most parents exist. If one cannot be created, creating the znode below it fails.
            var _ = handle.create(path.substring(0, end), null, CreateMode.PERSISTENT);
        }
        return handle.create(path, data, CreateMode.PERSISTENT)
                .handle((created, thrown) -> thrown)
                .thenCompose(thrown -> thrown != null && ZkFailure.of(thrown).is(Code.NODEEXISTS)
                        ? handle.set(path, data, -1).thenAccept(version -> {})
                        : outcome(thrown));
    }

    private static CompletableFuture<Void> outcome(Throwable thrown) {
        return thrown == null ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(thrown);
    }

    private static String path(String group, TopicPartition partition) {
        return "/consumers/" + group + "/offsets/" + partition.topic() + "/" + partition.partition();
    }
}
