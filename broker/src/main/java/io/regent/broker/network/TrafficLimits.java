package io.regent.broker.network;

import java.net.InetAddress;
import java.util.OptionalInt;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.network.ListenerName;

/** Decides how long to throttle clients that exceed their quotas. Any thread may call it; only a plug-in may block. */
public interface TrafficLimits {
    /** The {@linkplain #throttleBoundMs bound} of a throttle time that nothing shortens. */
    IntSupplier UNBOUNDED = () -> Integer.MAX_VALUE;

    /** Throttles nobody. */
    TrafficLimits NONE = new TrafficLimits() {
        @Override
        public int throttleMs(ServedRequest served) {
            return 0;
        }

        @Override
        public int connectionThrottleMs(InetAddress address) {
            return 0;
        }
    };

    /**
     * A request whose response is about to be sent.
     *
     * @param handledNanos how long a handler thread worked on it
     */
    record ServedRequest(Request request, int requestBytes, long handledNanos) {}

    /** Whether a client gets what it requested, and how long it has to pause. */
    record Verdict(boolean admitted, int throttleMs) {
        public static final Verdict WITHIN_QUOTA = new Verdict(true, 0);
    }

    /** If false, {@link #throttleMs} returns 0 for every request, and a caller need not measure one. */
    default boolean hasClientQuotas() {
        return true;
    }

    /** Whether a plug-in decides the quotas of clients. */
    default boolean hasPlugin() {
        return false;
    }

    /** Counts a request, and returns how long to stop reading from its connection, in ms. Called once per request. */
    int throttleMs(ServedRequest served);

    /**
     * Supplies an upper bound for the rest of a request's throttle time, in ms, which falls when the quota is raised.
     * The supplier never blocks, and does not retain the request.
     */
    default IntSupplier throttleBoundMs(Request request) {
        return UNBOUNDED;
    }

    /** How many bytes of records the response may have, so that the throttle time after it stays short enough. */
    default int maxRecordBytes(Request request) {
        return Integer.MAX_VALUE;
    }

    /**
     * Counts the records that were read for a Fetch, if they may be sent.
     *
     * @param backlogBytes all that the client has yet to read, including these records; only called under a quota
     */
    default Verdict admitRecords(Request request, long bytes, LongSupplier backlogBytes) {
        return Verdict.WITHIN_QUOTA;
    }

    default boolean hasMutationQuota(Request request) {
        return false;
    }

    /** Counts partitions that a request creates or deletes, if it may. */
    default Verdict admitMutation(Request request, int partitions) {
        return Verdict.WITHIN_QUOTA;
    }

    /**
     * Counts a new connection, and returns how long it has to wait, in ms.
     *
     * @param brokerPerSecond the limit of all listeners together; empty if this one does not count for it
     */
    default int acceptDelayMs(ListenerName listener, int listenerPerSecond, OptionalInt brokerPerSecond) {
        return 0;
    }

    /** How long to hold a new connection from this address before closing it, in ms; 0 admits it. */
    int connectionThrottleMs(InetAddress address);
}
