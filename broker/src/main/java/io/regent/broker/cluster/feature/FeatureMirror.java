package io.regent.broker.cluster.feature;

import io.regent.broker.StartupException;
import io.regent.broker.cluster.StartupCalls;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.ZnodeCopy;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.WatchedZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's copy of {@code /feature}, which a watch keeps current. Thread-safe; only {@link #start} blocks. */
public final class FeatureMirror implements ZkSession.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureMirror.class);
    private static final FinalizedFeatures NONE = FinalizedFeatures.none(FinalizedFeatures.FIRST_FORMAT, false);

    private final ZkSession session;
    private final ProtocolLevel ownLevel;
    private final WatchedZnode<Optional<Znode>> watched;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private volatile ZnodeCopy<FinalizedFeatures> copy = ZnodeCopy.absent();

    /** @param ownLevel the level of this node's inter.broker.protocol.version */
    public FeatureMirror(ZkSession session, ProtocolLevel ownLevel) {
        this.ownLevel = ownLevel;
        this.session = session;
        this.watched = new WatchedZnode<>(
                FeatureZnode.PATH,
                AddWatchMode.PERSISTENT,
                session,
                Optional.empty(),
                handle -> handle.read(FeatureZnode.PATH),
                this::update);
    }

    /**
     * Reads the features, and follows them from then on.
     *
     * @param fail gets the reason why the node must stop, if a feature that it does not support is enabled later
     * @throws StartupException if such a feature is enabled already
     */
    public void start(Consumer<String> fail) {
        StartupCalls.await(refresh());
        incompatibility().ifPresent(reason -> {
            throw new StartupException(reason);
        });
        onChange(() -> incompatibility().ifPresent(fail));
        session.addListener(this);
        session.thread().execute(() -> session.handle().ifPresent(watched::watch));
    }

    private Optional<String> incompatibility() {
        return features()
                .incompatibility()
                .map(reason -> reason + ". Upgrade this node, or disable the feature")
                .or(() -> features().conflictWith(ownLevel));
    }

    ZnodeCopy<FinalizedFeatures> copy() {
        return copy;
    }

    FinalizedFeatures features() {
        return copy.content().orElse(NONE);
    }

    boolean isKnownToBeOff(Feature feature) {
        return !copy.isUnreadable() && !features().has(feature);
    }

    /** The listener runs on the session's thread. */
    void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Completes when the copy has every change that was made before this call. */
    CompletableFuture<Void> refresh() {
        return RetriedCall.call(
                session, handle -> handle.read(FeatureZnode.PATH).thenAccept(this::update));
    }

    private void update(Optional<Znode> found) {
        ZnodeCopy<FinalizedFeatures> next = found.map(this::decode).orElse(ZnodeCopy.absent());
        if (!next.equals(copy)) {
            FinalizedFeatures before = features();
            copy = next;
            logChanges(before, features());
            listeners.forEach(Runnable::run);
        }
    }

    /**
     * While the znode is invalid, its last valid content stays in force. This node's controller reports the invalid
     * znode.
     */
    private ZnodeCopy<FinalizedFeatures> decode(Znode znode) {
        try {
            return ZnodeCopy.of(FeatureZnode.decode(znode.data()), znode.version());
        } catch (BadZnodeException e) {
            return copy.exists() ? copy : ZnodeCopy.unreadable(znode.version());
        }
    }

    private static void logChanges(FinalizedFeatures before, FinalizedFeatures now) {
        for (Feature feature : Feature.values()) {
            if (!state(before, feature).equals(state(now, feature))) {
                LOG.info("The feature {} is {}", feature, state(now, feature));
            }
        }
        if (!before.disabling().isEmpty() && now.active().isEmpty()) {
            LOG.info("No feature is enabled any more. {}", Feature.WAY_BACK);
        }
    }

    private static String state(FinalizedFeatures features, Feature feature) {
        if (features.disabling().contains(feature)) {
            return "being disabled";
        }
        return features.has(feature) ? "enabled" : "disabled";
    }

    @Override
    public void began(ZkHandle handle) {
        watched.watch(handle);
    }

    @Override
    public void reconnected(ZkHandle handle) {
        watched.watch(handle);
    }

    @Override
    public void close() {
        listeners.clear();
        session.removeListener(this);
        session.thread().execute(watched::stop);
    }
}
