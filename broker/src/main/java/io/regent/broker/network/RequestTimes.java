package io.regent.broker.network;

/**
 * The phases of one request, in nanoseconds except for the throttle time. Immutable.
 *
 * @param queued until a handler thread took it
 * @param local until its handler was done or had the response
 * @param remote until the response was there, as for replication or for more data
 * @param throttledMs how long the client is to pause; not part of the total
 * @param responseQueued until the responses before it were written
 * @param sending until all of the response was written
 */
record RequestTimes(
        long queued, long local, long remote, int throttledMs, long responseQueued, long sending, long total) {}
