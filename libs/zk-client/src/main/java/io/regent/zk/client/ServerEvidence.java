package io.regent.zk.client;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a session that waits for its server would be served better by another. It has no IO and no clock, and
 * is not thread-safe.
 *
 * <p>The wait alone proves nothing. A server responds to a session in order, so a slow disk, a large read or a paused
 * leader delay every response, and a move would only fail the calls in flight. So after {@link #QUERY_TICKS} all
 * servers are queried for their status, over new connections, where nothing is queued. The session leaves a server that
 * is
 *
 * <ul>
 *   <li><i>silent</i>: it has responded to nothing for {@link #SILENT_TICKS}, while another server has; or
 *   <li><i>stuck</i>: it has applied no transaction between two queries, although another server was ahead of it at the
 *       first query. That is a follower without its leader, or a leader that has been replaced.
 * </ul>
 *
 * <p>Time is counted in ticks, so a pause of this process counts as one tick, however long it lasts. An instance covers
 * one wait.
 */
final class ServerEvidence {

    static final int QUERY_TICKS = 2;
    static final int SILENT_TICKS = 4;

    /** A server that keeps responding is queried less and less often, so that the queries do not add to its load. */
    private static final int MAX_REST_TICKS = 16;

    private final Map<InetSocketAddress, Server> servers = new LinkedHashMap<>();

    private static final class Server {
        private int quietTicks;
        /**
         * How many ticks after a response do not count as quiet. At least one is skipped, because the first tick
         * follows the response by less than a full interval.
         */
        private int restTicks = 1;

        private boolean queried;
        private boolean responded;
        private OptionalLong zxid = OptionalLong.empty();
        private boolean behind;
        private boolean stuck;

        boolean isSilent() {
            return quietTicks >= SILENT_TICKS;
        }
    }

    ServerEvidence(List<InetSocketAddress> all) {
        update(all);
    }

    /** Follows a change of the servers' addresses. Later results of queries to a former address are ignored. */
    void update(Collection<InetSocketAddress> all) {
        servers.keySet().retainAll(all);
        all.forEach(address -> servers.putIfAbsent(address, new Server()));
    }

    private Server server(InetSocketAddress address) {
        return servers.getOrDefault(address, new Server());
    }

    /**
     * Counts a tick, and returns the servers to query now.
     *
     * @param stalled whether the client has waited for the same connection during the whole tick. While servers refuse
     *     the client promptly, as during an election, a server is queried only if it has not responded to an earlier
     *     query
     */
    List<InetSocketAddress> tick(boolean stalled) {
        List<InetSocketAddress> due = new ArrayList<>();
        servers.forEach((address, server) -> {
            if (stalled || server.quietTicks >= QUERY_TICKS) {
                server.quietTicks++;
            }
            if (server.quietTicks >= QUERY_TICKS && !server.queried) {
                server.queried = true;
                due.add(address);
            }
            server.behind = server.zxid.isPresent() && server.zxid.getAsLong() < highestZxid();
        });
        return due;
    }

    /**
     * The highest zxid that a server has reported. A zxid with the counter 0 is ignored: only a new leader reports it,
     * and it stands for no transaction.
     */
    private long highestZxid() {
        return servers.values().stream()
                .flatMapToLong(server -> server.zxid.stream())
                .filter(zxid -> (int) zxid != 0)
                .max()
                .orElse(0);
    }

    /** @param zxid the last transaction that the server has applied; empty if the server does not report it */
    void responded(InetSocketAddress address, OptionalLong zxid) {
        Server server = server(address);
        server.stuck = server.behind && zxid.equals(server.zxid);
        server.zxid = zxid;
        server.responded = true;
        server.queried = false;
        server.quietTicks = -server.restTicks;
        server.restTicks = Math.min(2 * server.restTicks, MAX_REST_TICKS);
    }

    /**
     * Records that the server has refused or closed the query's connection. Such a server is not silent, but does not
     * count as a working alternative either.
     */
    void refused(InetSocketAddress address) {
        responded(address, OptionalLong.empty());
        server(address).responded = false;
    }

    /** Records that the query has timed out, or that there is no route to the server. */
    void unreachable(InetSocketAddress address) {
        server(address).queried = false;
    }

    Set<InetSocketAddress> silent() {
        return servers.keySet().stream()
                .filter(address -> servers.get(address).isSilent())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Why the session should leave this server; empty if it should stay. */
    Optional<String> reasonToLeave(InetSocketAddress address) {
        Server own = servers.get(address);
        if (servers.values().stream().noneMatch(other -> other != own && other.responded && !other.isSilent())) {
            return Optional.empty();
        }
        if (own.isSilent()) {
            return Optional.of("does not respond");
        }
        return own.stuck ? Optional.of("no longer applies the ensemble's transactions") : Optional.empty();
    }
}
