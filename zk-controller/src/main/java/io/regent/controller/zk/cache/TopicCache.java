package io.regent.controller.zk.cache;

import com.google.common.collect.Lists;
import io.regent.controller.core.event.Event.ObservedTopic;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ClientConfig;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of all topics in ZooKeeper on each node that may become the controller, so that a new active controller
 * reads only the latest changes and not the whole cluster. Session's thread only.
 *
 * <p>It watches the topics' znodes, marks those that change as dirty, and reads them again. The session with the
 * watches also runs for controller. ZooKeeper sends a session's events before its reply to a later write. So when the
 * reply comes that wins the election, every earlier change is marked, and the cache is correct once no znode is dirty.
 * Watches miss what happens during a disconnect, so after a reconnect everything is marked, as it is before the first
 * read.
 *
 * <p>While this node is the active controller, it knows partitions' states from its image. They are marked but not read
 * until its term ends. Changes of topics' znodes are read and reported, since old tools create and expand topics by
 * writing them. During a burst of writes, by this node or another, the cache pauses its watches: handling an event for
 * each write would cost more than the writes. When the watches resume, everything is marked.
 *
 * <p>On a server without recursive watches a standby reads nothing. The winner of an election reads everything, and
 * from then on follows topics and their configurations by one-shot watches.
 *
 * <p>After a reconnect even unchanged versions prove nothing, because a re-created znode may have its old version. The
 * controller's watches pause until it has written nothing for 100 ms, and a standby's pause for two seconds. A standby
 * refreshes at most 25,000 states a second, so that it does not compete with the writes. A node that wins during a
 * pause reads everything first. If a topic that the controller creates is removed by hand within one pause, only the
 * next term notices.
 *
 * <p>ZooKeeper 3.5 has no recursive watches, and neither has a server whose {@code zookeeper.watchManagerName} is
 * WatchManagerOptimized.
 */
public final class TopicCache {

    private static final Logger LOG = LoggerFactory.getLogger(TopicCache.class);

    /**
     * The most topics in one read. A topic has two znodes of at most 1 MB each, and the reply must fit
     * {@link ClientConfig#MAX_REPLY_BYTES}.
     */
    static final int TOPIC_BATCH = 50;

    /**
     * Reading this many topics in batches costs about as much as one watch event, since ZooKeeper sends each event
     * separately.
     */
    private static final int TOPICS_PER_EVENT = 2;

    /** The most partition states in one read. States have about 100 bytes each; larger batches were no faster. */
    static final int STATE_BATCH = 500;

    /**
     * The pause before each read while no election waits for the cache. With one read in flight, this limits a node to
     * 25,000 states a second, a few percent of a ZooKeeper server's capacity. 66,000 changed leaders are read within
     * three seconds. A znode that changes twice during the pause is read once.
     */
    static final long PACE_MS = 20;

    /**
     * The pause before each read until everything has been read once, unless {@link #readWithoutPauses} was called. It
     * allows 70,000 states a second. It is shorter than {@link #PACE_MS} because nodes start one at a time, whereas all
     * nodes read at once after a broker has died.
     */
    static final long FIRST_PACE_MS = 5;

    /**
     * How long a standby pauses its watches during a burst: about as long as the controller writes when a large broker
     * dies.
     */
    static final long WATCH_PAUSE_MS = 2_000;

    private enum Phase {
        /** Another node is the active controller, or none: the cache is updated at a limited pace. */
        FOLLOWING,
        /** This node has won the election, and waits until no znode is dirty. */
        TAKING_OVER,
        /** This node is the active controller, and decides on the image that it got from the cache. */
        ACTIVE
    }

    private final ZkSession session;
    private final TopicCacheListener listener;
    private final DirtyZnodes dirty = new DirtyZnodes();
    private final CachedTopics cached;
    private final TopicWatches watches;
    private final TopicCacheMetrics metrics;
    /** Topics to report after their next read even if they have not changed. */
    private final Set<String> alwaysReported = new HashSet<>();
    /** The ids, or provisional ids, of topics that this term has created, until they are read. */
    private final Map<String, TopicId> created = new HashMap<>();

    /** The entries of {@link #created} that are provisional. */
    private final Map<String, TopicId> createdWithoutId = new HashMap<>();

    private final BurstDetector bursts;

    private Phase phase = Phase.FOLLOWING;
    /** The handle of the current session; null between sessions. */
    private ZkHandle handle;

    private int inFlight;
    private boolean pausing;
    private boolean hasReadAll;
    /**
     * Whether there was no active controller when the first read began, so that this node may be elected before that
     * read is done.
     */
    private boolean urgent;
    /** Whether topics are not watched at the moment, during a burst of writes. */
    private boolean watchesPaused;

    /** @param newId creates the ids that are proposed for topics without one */
    public TopicCache(ZkSession session, BadZnodes badZnodes, Supplier<TopicId> newId, TopicCacheListener listener) {
        this.session = session;
        this.listener = listener;
        this.cached = new CachedTopics(badZnodes, dirty, newId);
        this.watches = new TopicWatches(session, this::changed, this::watchAndMarkAll, this::readWithOneShotWatches);
        this.metrics = new TopicCacheMetrics(session.thread());
        this.bursts = new BurstDetector(session.settings().maxWatchedWrites());
    }

    /** A session has begun. Cached topics are kept until they have been read again. */
    public void began(ZkHandle newHandle) {
        handle = newHandle;
        inFlight = 0;
        urgent = false;
        watches.began(newHandle);
        watchAndMarkAll();
    }

    /** The session is connected again. The watches have missed the changes meanwhile. */
    public void reconnected() {
        // A read that failed with the last connection must not delay reads on the new connection.
        pausing = false;
        watchAndMarkAll();
        if (phase == Phase.ACTIVE) {
            readUnreadableStates();
        }
    }

    /**
     * Reads the unreadable states again, since they may have been repaired while they were not watched. The active
     * controller reads no other states.
     */
    private void readUnreadableStates() {
        for (List<PartitionId> batch : Lists.partition(cached.unreadableStates(), STATE_BATCH)) {
            List<String> paths = batch.stream().map(PartitionStateZnode::path).toList();
            readAll(
                    paths,
                    watches::read,
                    read -> {
                        cached.statesRead(batch, read);
                        reportRepaired(paths);
                    },
                    () -> {});
        }
    }

    /** The session has ended, or the node shuts down. */
    public void close() {
        handle = null;
        watches.ended();
    }

    /** The number of cached partitions; 0 while some are still being read. Any thread. */
    public int cachedPartitions() {
        return metrics.cachedPartitions();
    }

    /** Publishes the metrics. A command does without them, because starting JMX would delay it. Any thread. */
    public void registerMetrics() {
        metrics.register();
    }

    /** Removes the metrics. Any thread, since the session's thread may have stopped. */
    public void removeMetrics() {
        metrics.close();
    }

    /** Returns the cache to standby mode, because this node is no longer the active controller. */
    public void follow() {
        created.clear();
        createdWithoutId.clear();
        phase = Phase.FOLLOWING;
        if (watchesPaused && handle != null) {
            watchAndMarkAll();
        }
        scheduleRead();
    }

    /** Makes the first read as fast as possible: there is no active controller, and the next one needs all topics. */
    public void readWithoutPauses() {
        urgent = true;
    }

    /**
     * This node has won the election: reads all dirty znodes as fast as possible, then calls
     * {@link TopicCacheListener#ready}.
     */
    public void takeOver() {
        phase = Phase.TAKING_OVER;
        if (watchesPaused) {
            watchAndMarkAll();
            return;
        }
        if (!watches.areComplete()) {
            dirty.markAll(cached.image());
        }
        sendReads();
    }

    /** This node is now the active controller, with the current image. {@link #isReady} must be true. */
    public void activate() {
        phase = Phase.ACTIVE;
        alwaysReported.clear();
        if (watches.areUnsupported()) {
            readUnreadableStates();
        }
    }

    /**
     * Pauses the watches if reading all topics again is cheaper than the events of this many writes. Called with the
     * number of writes that the term has made in a row, or is about to make. Has an effect only while active.
     */
    public void pauseWatchesFor(int writes) {
        boolean isMuch = writes
                >= Math.max(
                        session.settings().maxWatchedWrites(),
                        cached.image().topics().size() / TOPICS_PER_EVENT);
        if (isMuch && phase == Phase.ACTIVE && watches.areComplete()) {
            watchesPaused = true;
            watches.remove();
        }
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void pauseWatchesForBurst() {
        watchesPaused = true;
        watches.remove();
        dirty.markAll(cached.image());
        ZkHandle from = handle;
        session.thread().schedule(WATCH_PAUSE_MS, () -> {
            if (from == handle && watchesPaused && phase == Phase.FOLLOWING) {
                watchAndMarkAll();
            }
        });
    }

    public boolean watchesArePaused() {
        return watchesPaused;
    }

    /** The term has finished its writes: sets the watches again if they were paused, and marks everything. */
    public void resumeWatches() {
        if (watchesPaused) {
            reconnected();
        }
    }

    /** Whether this node has won the election and all known changes have been read. */
    public boolean isReady() {
        return phase == Phase.TAKING_OVER && handle != null && inFlight == 0 && dirty.isEmpty();
    }

    /**
     * Whether there may be changes of topics that have not been read and reported yet. Always false unless this node is
     * the active controller.
     */
    public boolean isBehind() {
        return phase == Phase.ACTIVE && (watchesPaused || inFlight > 0 || !dirty.isEmptyExceptStates());
    }

    /** The topics, in an image without brokers and admin requests. */
    public ClusterImage topics() {
        return cached.image();
    }

    /** Why znodes could not be parsed, one message each. */
    public List<String> unreadable() {
        return cached.unreadable();
    }

    /** The provisional id of each topic without an id. */
    public SortedMap<String, TopicId> proposedTopicIds() {
        return cached.proposedTopicIds();
    }

    /**
     * Reads and reports this topic once more, since the controller could not act on an earlier report. Does nothing on
     * a standby.
     */
    public void reportAgain(String topic) {
        if (phase == Phase.ACTIVE) {
            alwaysReported.add(topic);
            dirty.markTopic(topic);
            scheduleRead();
        }
    }

    /**
     * This node's term has created a topic. If somebody removes or replaces it before it is read, that is reported all
     * the same.
     */
    public void created(String topic, TopicId id) {
        created.put(topic, id);
        dirty.markTopic(topic);
        scheduleRead();
    }

    /** The same as {@link #created} for a topic without an id, which is reported with this provisional id. */
    public void createdWithoutId(String topic, TopicId provisionalId) {
        createdWithoutId.put(topic, provisionalId);
        created(topic, provisionalId);
    }

    private void watchAndMarkAll() {
        watchesPaused = false;
        dirty.markAll(cached.image());
        watches.set();
        sendReads();
    }

    private void readWithOneShotWatches() {
        dirty.markAll(cached.image());
        if (phase == Phase.ACTIVE) {
            readUnreadableStates();
        }
        sendReads();
    }

    private void changed(String path) {
        if (phase == Phase.ACTIVE && cached.isUnreadable(path) && !ChangedPath.isConfig(path)) {
            listener.unreadableZnodeChanged(path);
        }
        ChangedPath.mark(path, dirty, cached.image());
        boolean mayPause = phase == Phase.FOLLOWING && hasReadAll && watches.areComplete();
        if (mayPause && bursts.addChange(session.thread().nowMs(), cached.image())) {
            pauseWatchesForBurst();
        }
        if (!isNothingDue()) {
            scheduleRead();
        }
        metrics.update(dirty, cached.image(), isNothingDue());
    }

    /** Whether there is nothing to read now. While this node is active, dirty partition states are not read. */
    private boolean isNothingDue() {
        return phase == Phase.ACTIVE ? dirty.isEmptyExceptStates() : dirty.isEmpty();
    }

    /** Reads dirty znodes: at once if an election waits for them, else after a pause. */
    private void scheduleRead() {
        if (phase == Phase.TAKING_OVER || (urgent && !hasReadAll && !pausing)) {
            sendReads();
        } else if (!pausing && inFlight == 0) {
            pause(hasReadAll ? PACE_MS : FIRST_PACE_MS);
        }
    }

    private void pause(long delayMs) {
        pausing = true;
        session.thread().schedule(delayMs, () -> {
            pausing = false;
            sendReads();
        });
    }

    /**
     * Sends the reads that may be sent now. Nothing is sent while disconnected, since the reconnect marks everything as
     * dirty.
     */
    private void sendReads() {
        if (handle == null || !session.isConnected()) {
            return;
        }
        if (phase == Phase.TAKING_OVER) {
            while (inFlight < session.settings().maxInFlight() && send()) {}
        } else if (inFlight == 0 && !pausing && !areReadsWasted()) {
            send();
        }
        metrics.update(dirty, cached.image(), isNothingDue());
        if (isReady()) {
            listener.ready();
        }
    }

    /**
     * Whether reads would be wasted: a standby reads everything again when its watches resume, or when it wins an
     * election without watches.
     */
    private boolean areReadsWasted() {
        return (watchesPaused || watches.areUnsupported()) && phase == Phase.FOLLOWING;
    }

    /** Sends one read; false if there is nothing to read. */
    private boolean send() {
        if (dirty.takeNames()) {
            read(handle.children(TopicZnode.PARENT), names -> reportTopics(cached.namesRead(names)), dirty::markNames);
            return true;
        }
        return sendTopics() || sendConfigs() || (phase != Phase.ACTIVE && sendStates());
    }

    private boolean sendTopics() {
        List<String> names = dirty.takeTopics(TOPIC_BATCH);
        List<String> paths = new ArrayList<>(2 * names.size());
        names.forEach(name -> paths.add(TopicZnode.path(name)));
        names.forEach(name -> paths.add(ConfigZnode.topicPath(name)));
        // A read that was sent before a topic was created says nothing about it.
        Map<String, TopicId> expected =
                names.stream().filter(created::containsKey).collect(Collectors.toMap(name -> name, created::get));
        return readAll(
                paths, watches::read, read -> topicsRead(names, read, expected), () -> names.forEach(dirty::markTopic));
    }

    private void topicsRead(List<String> names, List<Optional<Znode>> read, Map<String, TopicId> expected) {
        List<String> unreadable = names.stream()
                .map(TopicZnode::path)
                .filter(cached::isUnreadable)
                .toList();
        reportTopics(cached.topicsRead(names, read, alwaysReported, createdWithoutId));
        watchMissingConfigs(names, read.subList(names.size(), read.size()));
        names.forEach(alwaysReported::remove);
        expected.forEach(created::remove);
        expected.forEach(createdWithoutId::remove);
        reportTopics(cached.goneOrReplaced(expected));
        reportRepaired(unreadable);
    }

    /**
     * Reports which of these unreadable znodes can be parsed now. Needed after a disconnect, when their watches missed
     * the change.
     */
    private void reportRepaired(List<String> paths) {
        if (phase == Phase.ACTIVE) {
            paths.stream().filter(path -> !cached.isUnreadable(path)).forEach(listener::unreadableZnodeChanged);
        }
    }

    private boolean sendConfigs() {
        List<String> names = dirty.takeConfigs(2 * TOPIC_BATCH);
        return readAll(
                names.stream().map(ConfigZnode::topicPath).toList(),
                watches::read,
                read -> {
                    cached.configsRead(names, read);
                    watchMissingConfigs(names, read);
                },
                () -> names.forEach(dirty::markConfig));
    }

    /** A tool may create a topic without a configuration, and add one later. */
    private void watchMissingConfigs(List<String> names, List<Optional<Znode>> configs) {
        for (int i = 0; i < names.size(); i++) {
            if (configs.get(i).isEmpty() && cached.image().topic(names.get(i)).isPresent()) {
                watches.watchMissing(ConfigZnode.topicPath(names.get(i)));
            }
        }
    }

    private boolean sendStates() {
        List<PartitionId> partitions = dirty.takeStates(STATE_BATCH);
        return readAll(
                partitions.stream().map(PartitionStateZnode::path).toList(),
                handle::readAll,
                read -> cached.statesRead(partitions, read),
                () -> partitions.forEach(partition -> dirty.markState(partition.topic(), partition.partition())));
    }

    private boolean readAll(
            List<String> paths,
            Function<List<String>, CompletableFuture<List<Optional<Znode>>>> reader,
            Consumer<List<Optional<Znode>>> onRead,
            Runnable again) {
        if (paths.isEmpty()) {
            return false;
        }
        metrics.addReads(paths.size());
        read(reader.apply(paths), onRead, again);
        return true;
    }

    /** @param again marks the znodes as dirty again after a failure */
    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private <T> void read(CompletableFuture<T> call, Consumer<T> onRead, Runnable again) {
        ZkHandle usedHandle = handle;
        inFlight++;
        Calls.then(
                call,
                read -> {
                    if (usedHandle == handle) {
                        inFlight--;
                        onRead.accept(read);
                        reportConfigs(cached.takeChangedConfigs());
                        continueReading();
                    }
                },
                failure -> {
                    if (usedHandle == handle) {
                        inFlight--;
                        again.run();
                        failed(failure);
                    }
                });
    }

    private void continueReading() {
        hasReadAll |= dirty.isEmpty();
        if (phase == Phase.TAKING_OVER) {
            sendReads();
        } else if (!isNothingDue()) {
            scheduleRead();
        } else if (phase == Phase.ACTIVE && !isBehind()) {
            listener.caughtUp();
        }
        metrics.update(dirty, cached.image(), isNothingDue());
    }

    private void failed(ZkFailure failure) {
        if (phase == Phase.TAKING_OVER && !failure.outcomeUnknown()) {
            listener.readFailed(failure.getMessage());
        } else if (session.isConnected() && !pausing) {
            LOG.warn("The topic cache cannot read topics from ZooKeeper; retrying: {}", failure.getMessage());
            pause(ZkSession.RETRY_MS);
        }
    }

    private void reportConfigs(SortedMap<String, Map<String, String>> overrides) {
        if (phase == Phase.ACTIVE && !overrides.isEmpty()) {
            listener.configsChanged(overrides);
        }
    }

    private void reportTopics(List<ObservedTopic> observed) {
        if (phase == Phase.ACTIVE && !observed.isEmpty()) {
            listener.topicsChanged(observed);
        }
    }
}
