package io.regent.broker.api.records.session;

import io.regent.broker.api.records.session.FetchSession.Usage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds fetch sessions within a number of slots and an amount of memory, and decides which are evicted.
 *
 * <p>Not thread-safe. No call for a request scans the cache: its cost grows with the session concerned, and with the
 * logarithm of the number of sessions.
 *
 * <p>When room is needed, a session is evicted if it was unused for two minutes, or if a follower needs a consumer's
 * place. A session that is two minutes old also makes way for a larger one, but a follower's never for a consumer's.
 * The number of slots is {@code max.incremental.fetch.session.cache.slots}.
 */
final class SessionCache {
    /** A session unused for this long may be evicted for any other; new sessions are protected for as long. */
    static final long EVICTION_MS = TimeUnit.MINUTES.toMillis(2);

    /** Evicts consumers before followers, and small sessions before large ones, which save the most. */
    private static final Comparator<FetchSession> EVICTION_ORDER = Comparator.comparing(
                    (FetchSession session) -> session.privileged)
            .thenComparingInt(session -> session.usage().partitions())
            .thenComparingInt(session -> session.id);

    private final int maxSessions;
    private final long maxBytes;
    private final Consumer<FetchSession> onEviction;

    /** Least recently used first. */
    private final SequencedMap<Integer, FetchSession> sessions = new LinkedHashMap<>();

    private final NavigableSet<FetchSession> evictableByConsumers = new TreeSet<>(EVICTION_ORDER);
    private final NavigableSet<FetchSession> evictableByFollowers = new TreeSet<>(EVICTION_ORDER);
    private long partitions;
    private long bytes;

    SessionCache(int maxSessions, long maxBytes, Consumer<FetchSession> onEviction) {
        this.maxSessions = maxSessions;
        this.maxBytes = maxBytes;
        this.onEviction = onEviction;
    }

    Optional<FetchSession> find(int id) {
        return Optional.ofNullable(sessions.get(id));
    }

    List<FetchSession> unusedSince(long timeMs) {
        return sessions.values().stream()
                .takeWhile(session -> session.usage().lastUsedMs() <= timeMs)
                .toList();
    }

    int size() {
        return sessions.size();
    }

    long partitions() {
        return partitions;
    }

    /**
     * Adds a session, or records another use of one; other sessions may be evicted for it.
     *
     * @return false if there is no room: the session is not in the cache then
     */
    boolean put(FetchSession session, Usage usage) {
        if (sessions.containsKey(session.id) && changesOnlyTime(session, usage)) {
            session.setUsage(usage);
            sessions.putLast(session.id, session);
            return true;
        }
        remove(session.id);
        session.setUsage(usage);
        if (usage.bytes() > maxBytes || !makeRoomFor(session)) {
            return false;
        }
        sessions.put(session.id, session);
        partitions += usage.partitions();
        bytes += usage.bytes();
        boolean isProtected = isProtected(session, usage);
        if (!isProtected && !session.privileged) {
            evictableByConsumers.add(session);
        }
        if (!isProtected || !session.privileged) {
            evictableByFollowers.add(session);
        }
        return true;
    }

    private static boolean changesOnlyTime(FetchSession session, Usage next) {
        Usage last = session.usage();
        return last.partitions() == next.partitions()
                && last.bytes() == next.bytes()
                && isProtected(session, last) == isProtected(session, next);
    }

    private static boolean isProtected(FetchSession session, Usage usage) {
        return usage.lastUsedMs() - session.creationMs <= EVICTION_MS;
    }

    void remove(int id) {
        FetchSession removed = sessions.remove(id);
        if (removed != null) {
            evictableByConsumers.remove(removed);
            evictableByFollowers.remove(removed);
            partitions -= removed.usage().partitions();
            bytes -= removed.usage().bytes();
        }
    }

    private boolean makeRoomFor(FetchSession candidate) {
        Usage needed = candidate.usage();
        while (!fits(needed, 0, 0) && !sessions.isEmpty()) {
            FetchSession oldest = sessions.firstEntry().getValue();
            if (needed.lastUsedMs() - oldest.usage().lastUsedMs() <= EVICTION_MS) {
                liveVictimsFor(candidate).forEach(this::evict);
                break;
            }
            evict(oldest);
        }
        return fits(needed, 0, 0);
    }

    /**
     * The sessions in use that make way for the candidate; none if they would not free enough. A follower replaces any
     * consumers. Otherwise the victims together must be smaller than the candidate, or the exchange would save nothing.
     */
    private List<FetchSession> liveVictimsFor(FetchSession candidate) {
        List<FetchSession> victims = new ArrayList<>();
        long freedBytes = 0;
        long lostPartitions = 0;
        for (FetchSession victim : candidate.privileged ? evictableByFollowers : evictableByConsumers) {
            lostPartitions +=
                    victim.privileged == candidate.privileged ? victim.usage().partitions() : 0;
            if (lostPartitions >= candidate.usage().partitions()) {
                break;
            }
            victims.add(victim);
            freedBytes += victim.usage().bytes();
            if (fits(candidate.usage(), victims.size(), freedBytes)) {
                return List.copyOf(victims);
            }
        }
        return List.of();
    }

    private boolean fits(Usage needed, int freedSlots, long freedBytes) {
        return sessions.size() - freedSlots < maxSessions && bytes - freedBytes + needed.bytes() <= maxBytes;
    }

    private void evict(FetchSession session) {
        remove(session.id);
        onEviction.accept(session);
    }
}
