package io.regent.broker.network;

/** What a connection's peer waits for, and would lose if {@link ConnectionShedder} closed the connection. */
enum PeerActivity {
    /** It is the peer's turn to begin a request, to send the rest of one, or to read a response. */
    IDLE,
    /** The broker works on a request whose peer has closed its side, and has probably stopped waiting. */
    LEFT,
    /** The broker works on a Fetch, which the peer can repeat without harm. */
    FETCHING,
    /** The broker works on another request, which may take effect even if its response is lost. */
    WAITING
}
