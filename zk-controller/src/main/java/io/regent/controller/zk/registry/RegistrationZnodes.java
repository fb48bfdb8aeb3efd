package io.regent.controller.zk.registry;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ProcessLocksField;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/**
 * Reads and writes a node's registration and, for a broker, its {@linkplain RegistrationTags tag}. It repeats no failed
 * call. Only the session's thread may use it.
 */
final class RegistrationZnodes {
    private final String parent;
    private final ProcessEvidence evidence;

    /** Whether registrations get a tag. Only brokers' do, and only if the tags' parent znode can be created. */
    private boolean usesTags;

    /** The registration under an id, and the tags of that registration and of earlier registrations. */
    record Found(Optional<Znode> registration, List<Znode> tags) {
        Found filter(Predicate<Znode> condition) {
            return new Found(
                    registration.filter(condition),
                    tags.stream().filter(condition).toList());
        }

        Found ownedBy(ZkHandle handle) {
            return filter(znode -> znode.owner() == handle.sessionId());
        }

        private List<Op> removal() {
            return Stream.concat(registration.stream(), tags.stream())
                    .map(znode -> Op.delete(znode.path(), znode.version()))
                    .toList();
        }

        /** The registration, or if there is none, the newest tag. */
        Optional<Znode> latest() {
            return registration.or(() -> tags.stream().max(Comparator.comparingLong(Znode::czxid)));
        }

        /**
         * Returns the znode that stores the {@linkplain ProcessEvidence#locks locks} of the process that wrote
         * {@code created}. That is the tag from the same transaction, or {@code created} itself if there is no such
         * tag.
         */
        Znode withLocks(Znode created) {
            return tags.stream()
                    .filter(tag -> tag.czxid() == created.czxid())
                    .findFirst()
                    .orElse(created);
        }
    }

    RegistrationZnodes(String parent, ProcessEvidence evidence) {
        this.parent = parent;
        this.evidence = evidence;
        this.usesTags = parent.equals(BrokerZnode.PARENT);
    }

    String path(int id) {
        return parent + "/" + id;
    }

    CompletableFuture<Found> read(ZkHandle handle, int id) {
        return handle.read(path(id)).thenCombine(readTags(handle, id), Found::new);
    }

    private CompletableFuture<List<Znode>> readTags(ZkHandle handle, int id) {
        return usesTags ? RegistrationTags.tagsOf(handle, id) : CompletableFuture.completedFuture(List.of());
    }

    /** Replaces the {@code former} znodes by a new registration in one transaction, and returns its broker epoch. */
    CompletableFuture<Long> create(ZkHandle handle, BrokerRegistration node, RegistrationTag tag, Found former) {
        byte[] data = encode(node);
        List<Op> ops = new ArrayList<>(former.removal());
        ops.add(ZnodeAcls.create(path(node.id()), data, CreateMode.EPHEMERAL));
        if (usesTags) {
            ops.add(RegistrationTags.tag(node.id(), tag, evidence.locks()));
        }
        // The data is set again, as Kafka does, because only the response to a set contains the czxid.
        ops.add(Op.setData(path(node.id()), data, -1));
        return handle.multi(ops)
                .thenApply(results -> (OpResult.SetDataResult) results.getLast())
                .thenApply(set -> set.getStat().getCzxid());
    }

    /**
     * Creates the parent of the tags. If ZooKeeper refuses that, later registrations get no tag. If a broker without a
     * tag dies, its registration is removed only when its session expires.
     */
    CompletableFuture<?> createParentOfTags(ZkHandle handle) {
        return RegistrationTags.createParent(handle).thenAccept(exists -> usesTags = exists);
    }

    /** Creates the parent of the registrations, if somebody has removed it. */
    CompletableFuture<?> createParent(ZkHandle handle) {
        return Calls.createMissing(handle, List.of(parent));
    }

    CompletableFuture<?> rewrite(ZkHandle handle, BrokerRegistration node, int version) {
        return handle.multi(List.of(Op.setData(path(node.id()), encode(node), version)));
    }

    /**
     * Removes the registration and the tags if this session owns them. ZooKeeper serves the removal after any
     * registration that is still in flight.
     */
    CompletableFuture<?> remove(ZkHandle handle, int id) {
        return read(handle, id)
                .thenApply(found -> found.ownedBy(handle).removal())
                .thenCompose(ops -> ops.isEmpty() ? CompletableFuture.completedFuture(List.of()) : handle.multi(ops));
    }

    /**
     * Encodes the registration. A controller-only node includes its process locks. A broker's registration must have
     * Kafka's format, so a broker stores its locks in its tag.
     */
    private byte[] encode(BrokerRegistration node) {
        return parent.equals(RegentNodeZnodes.CONTROLLERS)
                ? ProcessLocksField.encode(node, evidence.locks())
                : BrokerZnode.encode(node);
    }
}
