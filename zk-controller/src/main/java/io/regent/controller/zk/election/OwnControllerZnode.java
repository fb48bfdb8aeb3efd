package io.regent.controller.zk.election;

import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.Retry;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes this session's {@code /controller} when the node has no use for it, and repeats that after any failure. No
 * other node would replace it, since its owner responds to heartbeats. Session's thread only.
 *
 * <p>If an ACL forbids the removal, it is repeated forever. Ending the session instead would also remove a registration
 * that the node could not create again.
 */
public final class OwnControllerZnode {

    private static final Logger LOG = LoggerFactory.getLogger(OwnControllerZnode.class);

    private final ZkSession session;
    private final BooleanSupplier isUnused;

    private boolean retryPending;
    private boolean failureLogged;

    /** @param isUnused whether this node has no term and runs in no election, which would replace the znode */
    public OwnControllerZnode(ZkSession session, BooleanSupplier isUnused) {
        this.session = session;
        this.isUnused = isUnused;
    }

    /** Removes the znode of a term that has just ended, without reading it first. */
    public void remove(int epochVersion) {
        failureLogged = false;
        session.handle().ifPresent(handle -> remove(handle, epochVersion, failure -> removeIfUnused()));
    }

    /** Finds out whether this session holds the znode without a use, and removes it if so. */
    public void removeIfUnused() {
        session.handle()
                .filter(handle -> isUnused.getAsBoolean())
                .ifPresent(handle -> Calls.then(
                        handle.readAll(List.of(ControllerEpochZnode.PATH, ControllerZnode.PATH)),
                        read -> removeIfOwn(handle, read.get(0), read.get(1)),
                        this::retry));
    }

    /**
     * The epoch is read first and checked by the removal, so that a successor's znode stays. An election creates a
     * missing epoch.
     */
    private void removeIfOwn(ZkHandle handle, Optional<Znode> epoch, Optional<Znode> controller) {
        boolean isOwn =
                controller.filter(znode -> znode.owner() == handle.sessionId()).isPresent();
        if (isOwn && isUnused.getAsBoolean()) {
            epoch.ifPresent(znode -> remove(handle, znode.version(), this::retry));
        }
    }

    private static void remove(ZkHandle handle, int epochVersion, Consumer<ZkFailure> onFailure) {
        Calls.then(
                handle.multi(List.of(
                        Op.check(ControllerEpochZnode.PATH, epochVersion), Op.delete(ControllerZnode.PATH, -1))),
                removed -> LOG.debug("Removed {}", ControllerZnode.PATH),
                onFailure);
    }

    private void retry(ZkFailure failure) {
        if (!failureLogged && !failure.outcomeUnknown()) {
            failureLogged = true;
            LOG.warn(
                    "Cannot remove this node's {}, so no other node can become the controller; retrying. If this lasts, stop"
                            + " this node: {}",
                    ControllerZnode.PATH,
                    failure.getMessage());
        }
        if (!retryPending) {
            retryPending = true;
            Retry.schedule(session, () -> {
                retryPending = false;
                removeIfUnused();
            });
        }
    }
}
