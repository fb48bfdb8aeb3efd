package io.regent.broker.cluster.clock;

import io.regent.broker.cluster.clock.RemoteTime.Now;
import java.util.List;
import java.util.Optional;

/** What a node knows of ZooKeeper's clock, or of the other brokers' clocks. All states are immutable. */
sealed interface ClockSource {
    /** A clock is expected, but its owners have never responded. */
    record Unknown(String owners, long sinceMs) implements ClockSource {}

    /** No other broker is registered or has replicas. */
    record Alone() implements ClockSource {}

    /** The brokers that respond never tell their time, like Kafka's. */
    record Silent() implements ClockSource {}

    /** The last attempt got these times. If none of them did agree, the agreement is that of an earlier attempt. */
    record Sampled(List<RemoteTime> times, Optional<RemoteTime> agreed, boolean didAgree) implements ClockSource {}

    /** The last attempt got no time. Old samples outvote nobody, because this machine may have slept since. */
    record Remembered(List<RemoteTime> times, Optional<RemoteTime> agreed) implements ClockSource {}

    default List<RemoteTime> times() {
        return List.of();
    }

    /** Returns the times that the last attempt got. */
    default List<RemoteTime> votes() {
        return this instanceof Sampled ? times() : List.of();
    }

    /** Returns the last sample of another machine that confirmed the node's time when it was taken. */
    default Optional<RemoteTime> agreed() {
        return Optional.empty();
    }

    default ClockSource sampled(List<RemoteTime> times, Now now) {
        var remote = times.stream().filter(time -> !time.machine().equals(RemoteTime.OWN_MACHINE));
        var agreeing = remote.filter(time -> time.confirms(now)).findFirst();
        return new Sampled(times, agreeing.or(this::agreed), agreeing.isPresent());
    }

    default ClockSource failed() {
        return times().isEmpty() ? this : new Remembered(times(), agreed());
    }

    /** An agreement ends with the session, which may have expired while all of this machine's clocks stood still. */
    default ClockSource inNewSession() {
        return times().isEmpty() ? this : new Remembered(times(), Optional.empty());
    }

    default ClockSource awaiting(String owners, Now now) {
        long sinceMs = this instanceof Unknown unknown ? unknown.sinceMs : now.minElapsedMs();
        return isUnheard() ? new Unknown(owners, sinceMs) : failed();
    }

    /** A disagreement outlasts the other clock, since the node's own does not become right when a broker leaves. */
    default ClockSource withoutClock(ClockSource next, Now now) {
        return disagrees(now) ? failed() : next;
    }

    default boolean disagrees(Now now) {
        return !times().isEmpty() && times().stream().allMatch(time -> time.skewMs(now) != 0);
    }

    /** Whether any sample, or the last agreement, certainly differs from the node's time. */
    default boolean hasSkew(Now now) {
        for (RemoteTime time : times()) {
            if (time.skewMs(now) != 0) {
                return true;
            }
        }
        return agreed().isPresent() && agreed().get().skewMs(now) != 0;
    }

    default boolean isUnheard() {
        return this instanceof Unknown || this instanceof Alone;
    }

    default boolean isInDoubt(Now now) {
        return times().isEmpty() ? this instanceof Unknown : times().stream().noneMatch(time -> time.confirms(now));
    }

    /** Whether the node's clock has leapt ahead since the last attempt. Only the next shows whether all clocks have. */
    default boolean isOvertaken(Now now) {
        return this instanceof Sampled last
                && last.didAgree
                && last.agreed.orElseThrow().skewMs(now) > 0;
    }
}
