package io.regent.controller.zk.registry;

import io.regent.metadata.RegistrationTag;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ProcessLocksField;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;

/**
 * Tags the registrations under {@code /brokers/ids} that the active controller may remove when it believes that a
 * broker is dead.
 *
 * <p>A Regent broker that is still alive registers again; an Apache Kafka broker does not, and so has no tag. A tag is
 * an ephemeral {@link RegistrationTagZnode} with the czxid of its registration. The controller removes a registration
 * in a transaction that raises the version of its tag from 0, so it can only remove this registration, and only once.
 * The registration's own version cannot ensure that, since it is the same for each new registration. The tag stays, and
 * shows that the broker's session has not ended.
 */
public final class RegistrationTags {

    private static final String PARENT_OF_TAGS = "/regent";
    private static final String TAGS = RegistrationTagZnode.PARENT;

    /** The version of a tag whose registration no controller has removed. */
    private static final int UNUSED = 0;

    private static final byte[] NO_DATA = new byte[0];

    private RegistrationTags() {}

    /** The operation that creates a tag, for the transaction that registers the broker. */
    static Op tag(int brokerId, RegistrationTag tag, Set<String> locks) {
        return ZnodeAcls.create(
                RegistrationTagZnode.sequencePath(brokerId),
                ProcessLocksField.encode(tag, locks),
                CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    /** The tags of this broker id, with or without a registration. */
    static CompletableFuture<List<Znode>> tagsOf(ZkHandle handle, int brokerId) {
        return handle.children(TAGS)
                .thenCompose(names -> handle.readAll(names.stream()
                        .filter(name -> RegistrationTagZnode.brokerId(name).equals(OptionalInt.of(brokerId)))
                        .map(name -> TAGS + "/" + name)
                        .toList()))
                .thenApply(read -> read.stream().flatMap(Optional::stream).toList());
    }

    /** Whether a tag could not be created because the parent of all tags does not exist yet. */
    static boolean lacksParent(ZkFailure failure) {
        return failure.is(Code.NONODE) && failure.path().startsWith(TAGS);
    }

    /** Creates the parent of all tags. False if it does not exist afterwards, as when an ACL forbids it. */
    static CompletableFuture<Boolean> createParent(ZkHandle handle) {
        return create(handle, PARENT_OF_TAGS).thenCompose(above -> create(handle, TAGS));
    }

    private static CompletableFuture<Boolean> create(ZkHandle handle, String path) {
        return handle.create(path, NO_DATA, CreateMode.PERSISTENT)
                .thenApply(created -> true)
                .exceptionallyCompose(thrown -> {
                    ZkFailure failure = ZkFailure.of(thrown);
                    return failure.outcomeUnknown()
                            ? CompletableFuture.failedFuture(failure)
                            : CompletableFuture.completedFuture(failure.is(Code.NODEEXISTS));
                });
    }

    /**
     * The operations that remove the registration with this broker epoch, and fail if it has been replaced by then.
     * Empty if the registration has no tag or does not exist any more.
     */
    public static CompletableFuture<Optional<List<Op>>> removal(ZkHandle handle, int brokerId, long brokerEpoch) {
        String path = BrokerZnode.path(brokerId);
        return handle.sync(path)
                .thenCompose(synced -> handle.read(path).thenCombine(tagsOf(handle, brokerId), (registration, tags) -> {
                    boolean exists = registration
                            .filter(znode -> znode.czxid() == brokerEpoch)
                            .isPresent();
                    return tags.stream()
                            .filter(tag -> exists && tag.czxid() == brokerEpoch)
                            .findFirst()
                            .map(tag -> List.of(Op.setData(tag.path(), tag.data(), UNUSED), Op.delete(path, -1)));
                }));
    }
}
