package io.regent.lab.drill.system;

import io.regent.admin.check.EnsembleTimes;
import java.util.List;

/**
 * The ZooKeeper servers of a drill's own cluster, by their numbers from 1. Only running, reachable servers may be
 * named. Any thread.
 */
public interface Ensemble {
    /** What a server does. */
    enum Role {
        LEADER,
        FOLLOWER,
        /** It does not serve: it votes, or synchronizes with a new leader. */
        ELECTING
    }

    /** The numbers of all servers; none in KRaft mode. */
    List<Integer> servers();

    EnsembleTimes times();

    /** The connect string of one server. */
    String connectString(int server);

    /** A call is cheap enough to be repeated during a failover. */
    Role roleOf(int server);

    /** Whether a session is connected to this server. */
    boolean hasSession(int server, long session);

    /** Closes the connection of a session to this server, if there is one. The session continues on the next server. */
    void disconnect(int server, long session);
}
