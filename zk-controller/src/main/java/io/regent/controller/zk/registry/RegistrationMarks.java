package io.regent.controller.zk.registry;

import io.regent.metadata.RegistrationMark;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ProcessLocksField;
import io.regent.metadata.znode.RegistrationMarkZnode;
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
 * Marks the registrations under {@code /brokers/ids} that the active controller may remove when it believes that a
 * broker is dead.
 *
 * <p>A Regent broker that is still alive registers again; an Apache Kafka broker does not, and so has no mark. A mark
 * is an ephemeral {@link RegistrationMarkZnode} with the czxid of its registration. The controller removes a
 * registration in a transaction that raises the version of its mark from 0, so it can only remove this registration,
 * and only once. The registration's own version cannot ensure that, since it is the same for each new registration. The
 * mark stays, and shows that the broker's session has not ended.
 */
public final class RegistrationMarks {

    private static final String PARENT_OF_MARKS = "/regent";
    private static final String MARKS = RegistrationMarkZnode.PARENT;

    /** The version of a mark whose registration no controller has removed. */
    private static final int UNUSED = 0;

    private static final byte[] NO_DATA = new byte[0];

    private RegistrationMarks() {}

    /** The operation that creates a mark, for the transaction that registers the broker. */
    static Op mark(int brokerId, RegistrationMark mark, Set<String> locks) {
        return ZnodeAcls.create(
                RegistrationMarkZnode.sequencePath(brokerId),
                ProcessLocksField.encode(mark, locks),
                CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    /** The marks of this broker id, with or without a registration. */
    static CompletableFuture<List<Znode>> marksOf(ZkHandle handle, int brokerId) {
        return handle.children(MARKS)
                .thenCompose(names -> handle.readAll(names.stream()
                        .filter(name -> RegistrationMarkZnode.brokerId(name).equals(OptionalInt.of(brokerId)))
                        .map(name -> MARKS + "/" + name)
                        .toList()))
                .thenApply(read -> read.stream().flatMap(Optional::stream).toList());
    }

    /** Whether a mark could not be created because the parent of all marks does not exist yet. */
    static boolean lacksParent(ZkFailure failure) {
        return failure.is(Code.NONODE) && failure.path().startsWith(MARKS);
    }

    /** Creates the parent of all marks. False if it does not exist afterwards, as when an ACL forbids it. */
    static CompletableFuture<Boolean> createParent(ZkHandle handle) {
        return create(handle, PARENT_OF_MARKS).thenCompose(above -> create(handle, MARKS));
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
     * Empty if the registration has no mark or does not exist any more.
     */
    public static CompletableFuture<Optional<List<Op>>> removal(ZkHandle handle, int brokerId, long brokerEpoch) {
        String path = BrokerZnode.path(brokerId);
        return handle.sync(path)
                .thenCompose(synced -> handle.read(path)
                        .thenCombine(marksOf(handle, brokerId), (registration, marks) -> {
                            boolean exists = registration
                                    .filter(znode -> znode.czxid() == brokerEpoch)
                                    .isPresent();
                            return marks.stream()
                                    .filter(mark -> exists && mark.czxid() == brokerEpoch)
                                    .findFirst()
                                    .map(mark ->
                                            List.of(Op.setData(mark.path(), mark.data(), UNUSED), Op.delete(path, -1)));
                        }));
    }
}
