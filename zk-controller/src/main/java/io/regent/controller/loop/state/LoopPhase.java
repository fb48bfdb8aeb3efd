package io.regent.controller.loop.state;

/** The state of a {@code ControllerLoop}, from having no session to being the active controller. */
public enum LoopPhase {
    /** There is no ZooKeeper session. */
    NO_SESSION,
    /** An election is in progress, or the loop waits before the next one. */
    CANDIDATE,
    /** Another node holds {@code /controller}, or this node stays out of elections. */
    FOLLOWING,
    /** This node holds {@code /controller} and loads the cluster. */
    ELECTED,
    /** This node is the active controller and decides on events. */
    ACTIVE,
    /** The node has shut down, or a KRaft controller has taken over. */
    CLOSED
}
