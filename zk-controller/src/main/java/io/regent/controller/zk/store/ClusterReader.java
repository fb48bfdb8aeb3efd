package io.regent.controller.zk.store;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event.ObservedTopic;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.cache.BadZnodes;
import io.regent.controller.zk.cache.TopicCache;
import io.regent.controller.zk.cache.TopicCacheListener;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.ReadOnlySession;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a cluster once, with the readers of {@link ZkStore}, but without an election. Any thread; the work is done on
 * the session's thread.
 */
public final class ClusterReader {
    private final ReadOnlySession session;
    private final int nodeId;
    private final BadZnodes badZnodes = new BadZnodes();

    /**
     * The registered nodes, and who controls them.
     *
     * @param controllers the controller-only nodes
     * @param controller empty if {@code /controller} is missing or cannot be parsed
     * @param nextTerm the term that this node would begin
     */
    public record Members(
            List<BrokerRegistration> brokers,
            List<BrokerRegistration> controllers,
            Set<Integer> preferred,
            Optional<ControllerZnode.Content> controller,
            Term nextTerm) {}

    /** @param nodeId the node whose view is read */
    public ClusterReader(ReadOnlySession session, int nodeId) {
        this.session = session;
        this.nodeId = nodeId;
    }

    /** Reads the registered nodes and the controller. The future fails as that of {@link RetriedCall#call} does. */
    public CompletableFuture<Members> members() {
        return members(session, nodeId, badZnodes);
    }

    /** As {@link #members()}, in any session. It writes nothing, and sets no watch. */
    public static CompletableFuture<Members> members(ZkSession session, int nodeId, BadZnodes badZnodes) {
        ZnodeReader reader = new ZnodeReader(badZnodes);
        AdminZnodeReaders admin = new AdminZnodeReaders(reader, nodeId);
        return RetriedCall.call(session, handle -> {
            var brokers = new RegisteredBrokersReader(reader, admin).read(handle);
            var controllers = admin.registrations(handle, RegentNodeZnodes.CONTROLLERS);
            var preferred = handle.children(RegentNodeZnodes.PREFERRED);
            var controller = reader.read(handle, ControllerZnode.PATH, znode -> ControllerZnode.decode(znode.data()));
            var epoch =
                    reader.read(handle, ControllerEpochZnode.PATH, znode -> ControllerEpochZnode.decode(znode.data()));
            return CompletableFuture.allOf(brokers, controllers, preferred, controller, epoch)
                    .thenApply(done -> new Members(
                            brokers.join().brokers(),
                            controllers.join(),
                            RegentNodeZnodes.ids(preferred.join()),
                            controller.join().map(ZnodeReader.Found::content),
                            epoch.join()
                                    .map(last -> new Term(
                                            nodeId,
                                            last.content() + 1,
                                            last.znode().version() + 1))
                                    .orElse(new Term(nodeId, 1, 1))));
        });
    }

    /**
     * Reads the state that this term would begin with. Failed reads are repeated, as on a node, so the caller must
     * limit its wait. Completing the future stops the reading.
     */
    public CompletableFuture<StoreEvent.Loaded> load(Term term) {
        Load load = new Load(term);
        session.thread().execute(load::start);
        return load.result;
    }

    /** Why each of the znodes read so far cannot be parsed, by path. */
    public SortedMap<String, String> unreadable() {
        return badZnodes.reasons();
    }

    private final class Load implements ZkSession.Listener, TopicCacheListener {
        private final Term term;
        private final CompletableFuture<StoreEvent.Loaded> result = new CompletableFuture<>();
        private final TopicCache topics = new TopicCache(session, badZnodes, ZkStore::randomTopicId, this);
        private final ControllerWatches watches = new ControllerWatches(
                session, nodeId, badZnodes, znode -> Optional.empty(), event -> {}, reports -> {}, this::ready);
        private Optional<StoredHistory> history = Optional.empty();

        Load(Term term) {
            this.term = term;
        }

        void start() {
            var _ = result.whenComplete((loaded, failure) -> session.thread().execute(this::stop));
            session.addListener(this);
            session.handle().ifPresent(this::began);
            int maxInFlight = session.settings().maxInFlight();
            var unusedHistory = RetriedCall.call(session, handle -> new HistoryLoader(handle, maxInFlight).read())
                    .thenAccept(read -> {
                        history = Optional.of(read);
                        ready();
                    })
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
        }

        private void stop() {
            session.removeListener(this);
            watches.stop();
            topics.close();
        }

        @Override
        public void began(ZkHandle handle) {
            watches.watch(handle);
            topics.began(handle);
            topics.takeOver();
        }

        @Override
        public void reconnected(ZkHandle handle) {
            watches.watch(handle);
            topics.reconnected();
        }

        @Override
        public void expired() {
            readFailed("the ZooKeeper session has expired");
        }

        @Override
        public void ready() {
            if (!result.isDone() && topics.isReady() && watches.imageIsCurrent() && history.isPresent()) {
                result.complete(ZkStore.loaded(term, topics, watches, history.get()));
            }
        }

        @Override
        public void readFailed(String reason) {
            result.completeExceptionally(new IllegalStateException(reason));
        }

        // The cache calls the remaining methods only on an active controller.

        @Override
        public void caughtUp() {}

        @Override
        public void topicsChanged(List<ObservedTopic> changed) {}

        @Override
        public void configsChanged(SortedMap<String, Map<String, String>> overrides) {}

        @Override
        public void unreadableZnodeChanged(String path) {}
    }
}
