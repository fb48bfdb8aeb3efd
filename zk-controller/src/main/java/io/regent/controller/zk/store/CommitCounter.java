package io.regent.controller.zk.store;

import io.regent.controller.core.decision.Term;
import io.regent.metadata.znode.CommitCountZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Numbers the multis of one term by the version of {@link CommitCountZnode}. Each multi expects the version that its
 * predecessor leaves. So the multis take effect in order and at most once, however often they are sent, and the version
 * tells how many have. Session's thread only.
 */
final class CommitCounter {

    private static final Logger LOG = LoggerFactory.getLogger(CommitCounter.class);

    private final byte[] data;
    /** The version after the last multi that is known to have taken effect. */
    private int confirmedVersion;

    private CommitCounter(Term term, int version) {
        this.data = CommitCountZnode.encode(term.epoch(), term.epochVersion());
        this.confirmedVersion = version;
    }

    /** Reads the znode, and creates it if it is missing. The result is empty if ZooKeeper refuses that. */
    static CompletableFuture<Optional<CommitCounter>> open(ZkHandle handle, Term term) {
        return handle.read(CommitCountZnode.PATH)
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedFuture(found)
                        : Calls.createMissing(handle, List.of(CommitCountZnode.PATH))
                                .thenCompose(created -> handle.read(CommitCountZnode.PATH)))
                .thenApply(found -> found.map(znode -> new CommitCounter(term, znode.version())))
                .exceptionally(thrown -> {
                    ZkFailure failure = ZkFailure.of(thrown);
                    if (failure.outcomeUnknown()) {
                        throw failure;
                    }
                    warnUnusable(term, failure);
                    return Optional.empty();
                });
    }

    static void warnUnusable(Term term, ZkFailure refusal) {
        LOG.warn(
                "[{}] cannot use {}, so a lost reply to a commit will end this term: {}",
                term,
                CommitCountZnode.PATH,
                refusal.getMessage());
    }

    /** The operation for a multi that follows this many unconfirmed ones. */
    Op raise(int unconfirmed) {
        return Op.setData(CommitCountZnode.PATH, data, confirmedVersion + unconfirmed);
    }

    /** The oldest unconfirmed multi has taken effect. */
    void confirm() {
        confirmedVersion++;
    }

    /**
     * Reads how many of the unconfirmed multis have taken effect. The result is empty if another client has changed the
     * znode, such as the next controller.
     */
    CompletableFuture<OptionalInt> readApplied(ZkHandle handle, int unconfirmed) {
        // Another server may have applied the multis before this one.
        return handle.sync(CommitCountZnode.PATH)
                .thenCompose(synced -> handle.read(CommitCountZnode.PATH))
                .thenApply(
                        found -> found.map(znode -> applied(znode, unconfirmed)).orElse(OptionalInt.empty()));
    }

    private OptionalInt applied(Znode znode, int unconfirmed) {
        int applied = znode.version() - confirmedVersion;
        boolean isOwn = applied > 0 && applied <= unconfirmed && Arrays.equals(znode.data(), data);
        return applied == 0 || isOwn ? OptionalInt.of(applied) : OptionalInt.empty();
    }
}
