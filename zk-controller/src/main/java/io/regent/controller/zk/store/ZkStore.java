package io.regent.controller.zk.store;

import io.regent.common.HealthFinding;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Event.ObservedTopic;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.port.CoordinationStore;
import io.regent.controller.port.Inquiry;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.cache.BadZnodes;
import io.regent.controller.zk.cache.TopicCache;
import io.regent.controller.zk.cache.TopicCacheListener;
import io.regent.controller.zk.election.ControllerElection;
import io.regent.controller.zk.election.ControllerListing;
import io.regent.controller.zk.election.OwnControllerZnode;
import io.regent.controller.zk.registry.Accusations;
import io.regent.controller.zk.registry.RegistrationTags;
import io.regent.controller.zk.registry.SilenceReporter;
import io.regent.controller.zk.shared.MovesReader;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PlanHead;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.PersistentZnodes;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.Retry;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link CoordinationStore} over the node's ZooKeeper session: combines the election, the topic cache, the watches and
 * the commits.
 *
 * <p>Thread-safe; all work is done on the session's thread. Only ZooKeeper decides who is the active controller, never
 * the state here. The session belongs to the caller, and stays open on {@link #close}.
 */
public final class ZkStore implements CoordinationStore, ZkSession.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(ZkStore.class);

    /** How long the term must write nothing before paused watches on topics resume. */
    private static final long IDLE_MS = 100;

    private static final String UNREADABLE_METRIC = "UnreadableZnodeCount";

    private final ZkSession session;
    private final BadZnodes badZnodes = new BadZnodes();
    private final ControllerElection election;
    private final TopicCache topicCache;
    private final ControllerWatches watches;
    private final SilenceReporter silence;
    private final Accusations accusations;
    private final DeletionMarkers deletionMarkers;
    private final ControllerListing listing;
    private final OwnControllerZnode ownZnode;
    private final KafkaMetricsGroup metrics = new KafkaMetricsGroup("kafka.controller", "KafkaController");

    private Consumer<StoreEvent> listener = event -> {};
    private boolean prepared;
    private boolean started;
    private boolean closed;
    /** Writes the commits of this node's term; null while this node is not the active controller. */
    private Committer committer;

    /** The writes of the commits that are not durable yet, by ticket. */
    private final Map<Long, List<Write>> committing = new HashMap<>();

    private long lastWriteMs;

    /** Whether a commit has collided since the last load, possibly because somebody has removed a parent znode. */
    private boolean mayLackParents;

    /** What earlier terms have stored; empty until it is read for this term. */
    private Optional<StoredHistory> history = Optional.empty();

    /** @param idIsOurs whether this session holds the registration of the broker id; called on the session's thread */
    public ZkStore(ZkSession session, int brokerId, BooleanSupplier idIsOurs) {
        this(session, brokerId, idIsOurs, ZkStore::randomTopicId);
    }

    /**
     * @param idIsOurs whether this session holds the registration of the broker id; called on the session's thread
     * @param newTopicId creates unique topic ids
     */
    public ZkStore(ZkSession session, int brokerId, BooleanSupplier idIsOurs, Supplier<TopicId> newTopicId) {
        this.session = session;
        this.election = new ControllerElection(brokerId, session, idIsOurs, badZnodes, new Outcome());
        this.topicCache = new TopicCache(session, badZnodes, newTopicId, new CacheListener());
        topicCache.registerMetrics();
        this.deletionMarkers = new DeletionMarkers(topicCache, this::report);
        this.listing = new ControllerListing(session);
        this.ownZnode = new OwnControllerZnode(session, () -> !closed && committer == null && !election.isRunning());
        this.silence = new SilenceReporter(session, brokerId);
        this.accusations = new Accusations(session, brokerId);
        this.watches = new ControllerWatches(
                session,
                brokerId,
                badZnodes,
                election::content,
                this::reportWatched,
                this::silenceObserved,
                this::loadIfCurrent);
    }

    /**
     * Starts reading the topics before {@link #start}, so that a node that is elected soon after its start already has
     * them.
     */
    public void prepare() {
        session.thread().execute(() -> {
            if (!prepared && !closed) {
                prepared = true;
                session.addListener(this);
                session.handle().ifPresent(this::readTopics);
            }
        });
    }

    @Override
    public void start(Consumer<StoreEvent> newListener) {
        metrics.newGauge(UNREADABLE_METRIC, badZnodes::count);
        prepare();
        session.thread().execute(() -> {
            listener = newListener;
            started = true;
            session.handle().ifPresent(this::begin);
        });
    }

    /**
     * Sets the registration under which this controller-only node is listed for old brokers; see
     * {@link ControllerListing}.
     */
    public void listForOldBrokers(BrokerRegistration self) {
        session.thread().execute(() -> listing.listAs(self));
    }

    /** A connection to this broker has shown its version. */
    public void brokerVersionFound(int brokerId, boolean isBeforeKafka3) {
        session.thread().execute(() -> listing.versionFound(brokerId, isBeforeKafka3));
    }

    /** The number of partitions in the topic cache; 0 while it is still reading. */
    public int cachedPartitions() {
        return topicCache.cachedPartitions();
    }

    @Override
    public void runForController() {
        runElection(OptionalInt.empty());
    }

    @Override
    public void takeOverFrom(int controllerId) {
        runElection(OptionalInt.of(controllerId));
    }

    @Override
    public void replaceDeadController(int controllerId) {
        session.thread().execute(() -> {
            if (!closed) {
                watches.termOf(controllerId)
                        .ifPresentOrElse(
                                seen -> election.replace(controllerId, seen.controller(), seen.epoch()),
                                () -> election.run(OptionalInt.empty()));
            }
        });
    }

    private void runElection(OptionalInt from) {
        session.thread().execute(() -> {
            if (!closed) {
                election.run(from);
            }
        });
    }

    @Override
    public void readMoves(Term term, PlanHead head) {
        session.thread()
                .execute(() -> session.handle()
                        .filter(handle -> isActive(term))
                        .ifPresent(handle -> Calls.then(
                                new MovesReader(handle).read(head),
                                moves -> report(new StoreEvent.MovesRead(term, head.id(), moves)),
                                failure -> {
                                    LOG.warn(
                                            "Cannot read the moves of plan {}; retrying: {}",
                                            head.id(),
                                            failure.getMessage());
                                    Retry.schedule(session, () -> readMoves(term, head));
                                })));
    }

    @Override
    public void expectWrites(Term term, int writes) {
        session.thread().execute(() -> {
            if (isActive(term)) {
                lastWriteMs = session.thread().nowMs();
                topicCache.pauseWatchesFor(writes);
                // The term may write less than expected, or nothing.
                resumeWatchesWhenIdle();
            }
        });
    }

    @Override
    public void commit(Term term, long ticket, List<Write> writes) {
        session.thread().execute(() -> {
            if (isActive(term)) {
                lastWriteMs = session.thread().nowMs();
                committing.put(ticket, writes);
                committer.commit(ticket, writes);
                topicCache.pauseWatchesFor(committer.writesInARow());
            } else {
                report(new StoreEvent.CommitFailed(term, ticket, "the term has ended"));
            }
        });
    }

    @Override
    public void renewTerm(Term term) {
        session.thread().execute(() -> {
            if (isActive(term)) {
                endTerm();
            }
        });
        // The election replaces the /controller of the ended term, since this session owns it.
        runForController();
    }

    @Override
    public void resign(Term term) {
        session.thread().execute(() -> {
            if (!isActive(term)) {
                return;
            }
            endTerm();
            // Remove the listing first, so that the next controller never sees it. Use a separate multi, so that
            // /controller is removed even if the listing is already gone.
            listing.removal().forEach(op -> remove(guarded(term.epochVersion(), List.of(op))));
            ownZnode.remove(term.epochVersion());
        });
    }

    @Override
    public void removeDeadController(int controllerId) {
        session.thread().execute(() -> removeController(controllerId, watches.controllerCreation()));
    }

    /** @param creation identifies the dead controller's term, so that a repetition never ends a later term */
    private void removeController(int controllerId, Optional<Long> creation) {
        if (closed || !watches.controllerCreation().equals(creation)) {
            return;
        }
        if (watches.isReadingTerm()) {
            Retry.schedule(session, () -> removeController(controllerId, creation));
        } else {
            watches.termOf(controllerId)
                    .ifPresent(seen -> removeController(seen.epoch().version()));
        }
    }

    private void removeController(int epochVersion) {
        if (!closed) {
            remove(
                    guarded(epochVersion, List.of(Op.delete(ControllerZnode.PATH, -1))),
                    () -> LOG.debug("Removed {}", ControllerZnode.PATH),
                    repeating(ControllerZnode.PATH, () -> removeController(epochVersion)));
        }
    }

    @Override
    public void deregisterDeadBroker(Term term, int brokerId, long brokerEpoch) {
        session.thread().execute(() -> {
            if (!isActive(term)) {
                return;
            }
            String path = BrokerZnode.path(brokerId);
            Runnable onRemoved = () -> LOG.info(
                    "[{}] deleted {} without waiting for its session to expire, because broker {} was found dead",
                    term,
                    path,
                    brokerId);
            Consumer<ZkFailure> onFailure = repeating(path, () -> deregisterDeadBroker(term, brokerId, brokerEpoch));
            session.handle()
                    .ifPresent(handle -> Calls.then(
                            RegistrationTags.removal(handle, brokerId, brokerEpoch),
                            removal -> removal.ifPresent(
                                    ops -> remove(guarded(term.epochVersion(), ops), onRemoved, onFailure)),
                            onFailure));
        });
    }

    /**
     * Repeats a removal whose outcome is unknown, since a ZooKeeper server may have failed together with the dead
     * node's host.
     */
    private Consumer<ZkFailure> repeating(String znode, Runnable removal) {
        return failure -> {
            if (failure.outcomeUnknown()) {
                Retry.schedule(session, removal);
            } else {
                logNotRemoved(znode, failure);
            }
        };
    }

    @Override
    public void reportSilent(Set<PeerWatch.Silent> nodes) {
        session.thread().execute(() -> {
            if (!closed) {
                silence.report(nodes);
            }
        });
    }

    @Override
    public void accuse(Inquiry inquiry) {
        session.thread()
                .execute(() -> accusations.accuse(inquiry, () -> report(new StoreEvent.Unopposed(inquiry.reports()))));
    }

    /** The owner configures the reporter before {@link #start}. */
    public SilenceReporter silenceReporter() {
        return silence;
    }

    private void silenceObserved(List<String> children) {
        silence.observed(children);
        SilenceReports reports = SilenceReporter.reports(children);
        List<String> all = children.stream().map(SilenceZnodes::asWitness).toList();
        report(new StoreEvent.SilenceObserved(reports, all.equals(children) ? reports : SilenceReporter.reports(all)));
    }

    /** These removals, preceded by a check that the controller epoch has not changed. */
    private static List<Op> guarded(int epochVersion, List<Op> removals) {
        return Stream.concat(Stream.of(Op.check(ControllerEpochZnode.PATH, epochVersion)), removals.stream())
                .toList();
    }

    /**
     * Removes ephemeral znodes without retrying. The watches report the effect. If the removal fails, the znodes stay
     * until they are replaced or their session expires.
     */
    private void remove(List<Op> guarded) {
        String path = guarded.getLast().getPath();
        remove(guarded, () -> LOG.debug("Removed {}", path), failure -> logNotRemoved(path, failure));
    }

    private void remove(List<Op> guarded, Runnable onRemoved, Consumer<ZkFailure> onFailure) {
        session.handle().ifPresent(handle -> Calls.then(handle.multi(guarded), removed -> onRemoved.run(), onFailure));
    }

    private static void logNotRemoved(String path, ZkFailure failure) {
        LOG.info(
                "Cannot remove {}; it stays until it is replaced or its session expires: {}",
                path,
                failure.getMessage());
    }

    @Override
    public void close() {
        metrics.removeMetric(UNREADABLE_METRIC);
        topicCache.removeMetrics();
        session.thread().execute(() -> {
            closed = true;
            stopCommits();
            watches.stop();
            accusations.stop();
            listing.close();
            topicCache.close();
            election.cancel();
            session.removeListener(this);
        });
    }

    @Override
    public void began(ZkHandle handle) {
        readTopics(handle);
        if (started) {
            begin(handle);
        }
    }

    private void readTopics(ZkHandle handle) {
        topicCache.began(handle);
        Calls.then(
                handle.read(ControllerZnode.PATH),
                found -> {
                    if (found.isEmpty()) {
                        topicCache.readWithoutPauses();
                    }
                },
                failure -> LOG.debug("Cannot read {}: {}", ControllerZnode.PATH, failure.getMessage()));
    }

    private void begin(ZkHandle handle) {
        watches.watch(handle);
        accusations.watch(handle);
        report(new StoreEvent.SessionStarted());
    }

    @Override
    public void reconnected(ZkHandle handle) {
        // Watches end with the connection (see ClientConfig), so they must be set again and their znodes read
        // again.
        if (started) {
            watches.watch(handle);
            accusations.reconnected(handle);
        }
        topicCache.reconnected();
        election.reconnected();
    }

    @Override
    public void expired() {
        election.cancel();
        topicCache.close();
        endTerm();
        report(new StoreEvent.SessionExpired());
    }

    private void stopCommits() {
        if (committer != null) {
            committer.stop("the term has ended");
        }
    }

    private void endTerm() {
        stopCommits();
        committer = null;
        history = Optional.empty();
        committing.clear();
        deletionMarkers.termEnded();
        topicCache.follow();
    }

    private boolean isActive(Term term) {
        return committer != null && committer.term().equals(term);
    }

    private void report(StoreEvent event) {
        if (!closed) {
            listener.accept(event);
        }
    }

    private void written(StoreEvent event) {
        if (event instanceof StoreEvent.Committed(Term term, long ticket) && isActive(term)) {
            committing.remove(ticket).forEach(this::noteIfNewTopic);
        }
        mayLackParents |= event instanceof StoreEvent.CommitCollided;
        report(event);
        resumeWatchesWhenIdle();
    }

    private void noteIfNewTopic(Write write) {
        if (write instanceof Write.Create(String path, byte[] data, TopicId provisionalId)) {
            String name = path.substring(path.lastIndexOf('/') + 1);
            if (provisionalId.isPresent()) {
                topicCache.createdWithoutId(name, provisionalId);
            } else if (path.equals(TopicZnode.path(name))) {
                try {
                    topicCache.created(name, TopicZnode.decode(name, data).id());
                } catch (BadZnodeException e) {
                    badZnodes.report(e);
                }
            }
        }
    }

    /** One finding for each registered node that lacks an enabled feature. Any thread may call it. */
    public List<HealthFinding> incompatibleNodes() {
        return watches.incompatible().describe();
    }

    /** Warnings about the znodes that cannot be parsed. Any thread may call it. */
    public List<HealthFinding> unreadableZnodes() {
        return badZnodes.warnings();
    }

    private void resumeWatchesWhenIdle() {
        Committer writer = committer;
        if (writer != null && writer.isIdle() && topicCache.watchesArePaused()) {
            session.thread().schedule(IDLE_MS, () -> {
                boolean paused = session.thread().nowMs() - lastWriteMs >= IDLE_MS;
                if (writer == committer && writer.isIdle() && paused) {
                    topicCache.resumeWatches();
                }
            });
        }
    }

    private final class Outcome implements ControllerElection.Outcome {
        @Override
        public void won(Term term) {
            if (closed) {
                return;
            }
            badZnodes.resolved(ControllerEpochZnode.PATH);
            session.handle().ifPresent(handle -> {
                stopCommits();
                committer = new Committer(session, handle, term, ZkStore.this::written);
                history = Optional.empty();
                report(new StoreEvent.Elected(term));
                committer.open();
                createParents(handle, () -> loadHistory(handle, term));
                topicCache.takeOver();
            });
        }

        @Override
        public void lost(OptionalInt owner) {
            report(new StoreEvent.ElectionLost(owner));
        }

        @Override
        public void failed(String reason) {
            report(new StoreEvent.ElectionFailed(reason));
            // The election would have replaced a znode that is left from an ended term.
            ownZnode.removeIfUnused();
        }
    }

    private final class CacheListener implements TopicCacheListener {
        @Override
        public void ready() {
            loadIfCurrent();
        }

        @Override
        public void caughtUp() {
            deletionMarkers.cacheCaughtUp();
        }

        @Override
        public void topicsChanged(List<ObservedTopic> topics) {
            report(new StoreEvent.Observed(new Event.TopicsObserved(topics)));
        }

        @Override
        public void configsChanged(SortedMap<String, Map<String, String>> overrides) {
            report(new StoreEvent.Observed(new Event.TopicConfigsObserved(overrides)));
        }

        @Override
        public void unreadableZnodeChanged(String path) {
            report(new StoreEvent.ImageStale("znode " + path + ", which could not be parsed, has changed"));
        }

        @Override
        public void readFailed(String reason) {
            report(new StoreEvent.ElectionFailed("the cluster could not be loaded: " + reason));
        }
    }

    /** Creates missing parents after a collision, or every term would end at the same commit. */
    private void createParents(ZkHandle handle, Runnable next) {
        if (!mayLackParents) {
            next.run();
            return;
        }
        mayLackParents = false;
        Calls.then(Calls.createMissing(handle, PersistentZnodes.PATHS), _ -> next.run(), failure -> {
            LOG.warn("Cannot create the missing ones of {}: {}", PersistentZnodes.PATHS, failure.getMessage());
            next.run();
        });
    }

    private void loadHistory(ZkHandle handle, Term term) {
        Calls.then(
                new HistoryLoader(handle, session.settings().maxInFlight()).load(term),
                read -> {
                    if (isActive(term)) {
                        history = Optional.of(read);
                        loadIfCurrent();
                    }
                },
                failure -> historyFailed(handle, term, failure));
    }

    private void historyFailed(ZkHandle handle, Term term, ZkFailure failure) {
        if (!isActive(term)) {
            return;
        }
        if (failure.outcomeUnknown()) {
            Retry.schedule(session, () -> {
                if (isActive(term)) {
                    loadHistory(handle, term);
                }
            });
        } else {
            report(new StoreEvent.ElectionFailed("the cluster could not be loaded: " + failure.getMessage()));
        }
    }

    /** Passes the image to a new term, once all known changes have been read. */
    private void loadIfCurrent() {
        if (!topicCache.isReady() || !watches.imageIsCurrent() || history.isEmpty()) {
            return;
        }
        topicCache.activate();
        report(loaded(committer.term(), topicCache, watches, history.get()));
        watches.reportRequests();
    }

    static StoreEvent.Loaded loaded(Term term, TopicCache topics, ControllerWatches watches, StoredHistory history) {
        return new StoreEvent.Loaded(
                term, watches.addTo(topics.topics()), topics.proposedTopicIds(), topics.unreadable(), history);
    }

    private void reportWatched(StoreEvent event) {
        switch (event) {
            case StoreEvent.Observed(Event.DeletionsObserved deletions) -> deletionMarkers.observed(deletions);
            case StoreEvent.EpochObserved(int epoch) -> {
                election.epochSeen(epoch);
                report(event);
            }
            case StoreEvent.BrokersObserved brokers -> {
                report(event);
                listing.brokersObserved(brokers);
            }
            case StoreEvent.ControllerObserved controller -> {
                report(event);
                listing.check();
            }
            default -> report(event);
        }
    }

    static TopicId randomTopicId() {
        Uuid id = Uuid.randomUuid();
        return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
