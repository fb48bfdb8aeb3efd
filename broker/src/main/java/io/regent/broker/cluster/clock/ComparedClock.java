package io.regent.broker.cluster.clock;

import io.regent.broker.cluster.clock.ClockSource.Remembered;
import io.regent.broker.cluster.clock.ClockSource.Unknown;
import io.regent.broker.cluster.clock.RemoteTime.Now;
import io.regent.common.HealthFinding;
import io.regent.common.HealthFinding.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The rule that chooses a node's time of day, as a pure value. The first of these cases decides what time is stored:
 *
 * <ol>
 *   <li>A broker on another machine confirms the node's time. Only then does that time alone let things expire.
 *   <li>Two other brokers agree.
 *   <li>One clock has kept in step with the elapsed time since the last agreement, so the others have jumped.
 *   <li>ZooKeeper confirms the node's time, and runs on other machines.
 *   <li>Nothing tells which clock is right. The latest counts, since it lets nothing expire early.
 * </ol>
 *
 * <p>In the second case, things expire by the earlier of the two brokers' time and the node's own. In the later cases
 * they expire by the earliest clock. ZooKeeper's clock never confirms another broker's, since the two may share a
 * machine. A broker with the node's own host name does not count either, unless that name is a loopback address.
 * Containers on one host count as separate machines.
 *
 * <p>If there is no other broker, or those that respond do not tell their time, only ZooKeeper's clock is compared, and
 * it must be readable. A disagreement with a broker that has left counts until a restart. Until a broker on another
 * machine has responded, the stored time may come from one machine alone. Something can expire up to five seconds early
 * for each clock that is wrong within the tolerance.
 */
record ComparedClock(ClockSource zooKeeper, boolean isZooKeeperElsewhere, ClockSource peers, Now now) {
    /** After a restart of the whole cluster, dead brokers stay registered until their sessions expire. */
    static final long QUIET_MS = 60_000;

    private static final String EFFECT = "so records and offsets may be kept longer; ";
    private static final Kind UNREAD = new Kind("clock-unread", "{} cannot read {}'s clock, " + EFFECT + "{}");
    private static final Kind DIFFERS = new Kind("clock-differs", "the clock of {} is {} {} {}'s, {}");

    long earlierMs() {
        if (confirmation().isPresent()) {
            return now.ownMs();
        }
        if (peers instanceof Unknown
                || (zooKeeper instanceof Unknown && peers.times().isEmpty())) {
            return 0;
        }
        Stream<RemoteTime> times = majority().map(Stream::of).orElseGet(this::times);
        return times.mapToLong(time -> time.earlierMs(now)).reduce(now.ownMs(), Math::min);
    }

    long laterMs() {
        // Groups read the time for each request, and usually every winner would give the same.
        if (!peers.hasSkew(now) && !zooKeeper.hasSkew(now)) {
            return now.ownMs();
        }
        Optional<RemoteTime> winner =
                confirmation().or(this::majority).or(this::steady).or(this::voteOfZooKeeper);
        return winner.isPresent()
                ? winner.get().timeMs(now)
                : times().mapToLong(time -> time.timeMs(now)).reduce(now.ownMs(), Math::max);
    }

    boolean hasJumped() {
        return confirmation().isEmpty() && (peers.isOvertaken(now) || zooKeeper.isOvertaken(now));
    }

    private Optional<RemoteTime> confirmation() {
        return peers.agreed()
                .filter(time -> time.confirms(now)
                        && (peers instanceof Remembered || peers.times().contains(time)));
    }

    private Optional<RemoteTime> majority() {
        List<RemoteTime> votes = peers.votes();
        return votes.stream()
                .filter(one -> votes.stream().anyMatch(one::isSecondedBy))
                .findFirst();
    }

    /** An agreement with ZooKeeper alone does not outvote a broker, since it may have been one machine's error. */
    private Optional<RemoteTime> steady() {
        var undisputed =
                zooKeeper.agreed().filter(time -> peers.times().stream().allMatch(time::agreesWith));
        return peers.agreed().or(() -> undisputed).flatMap(this::inStepWith);
    }

    private Optional<RemoteTime> inStepWith(RemoteTime agreed) {
        var votes = Stream.concat(peers.votes().stream(), zooKeeper.votes().stream());
        return agreed.skewMs(now) == 0
                ? Optional.of(agreed)
                : votes.filter(agreed::agreesWith).findFirst();
    }

    private Optional<RemoteTime> voteOfZooKeeper() {
        return zooKeeper.agreed().filter(time -> isZooKeeperElsewhere && time.confirms(now));
    }

    private Stream<RemoteTime> times() {
        return Stream.concat(zooKeeper.times().stream(), peers.times().stream());
    }

    Optional<HealthFinding> warning(String node) {
        if (confirmation().isPresent()) {
            String advice = " confirms it; synchronize ZooKeeper's clock, for example with NTP";
            return difference(node, zooKeeper, "but " + confirmation().get().owner() + advice);
        }
        if (peers instanceof Unknown(String owners, long sinceMs) && now.minElapsedMs() - sinceMs >= QUIET_MS) {
            String advice = ", check the connections, or move the replicas off brokers that will not return";
            return Optional.of(UNREAD.of(node, "another broker", "start " + owners + advice));
        }
        if (earlierMs() == 0 && !(peers instanceof Unknown)) {
            return Optional.of(UNREAD.of(node, "ZooKeeper", "check the connection, and the ACL of /brokers/seqid"));
        }
        String advice = EFFECT + "synchronize both clocks, for example with NTP";
        String absent = "; that broker no longer tells its time, so start it, or move its replicas and restart " + node;
        return difference(node, zooKeeper, advice)
                .or(() -> difference(node, peers, peers instanceof Remembered ? advice + absent : advice));
    }

    private Optional<HealthFinding> difference(String node, ClockSource source, String advice) {
        return source.times().stream()
                .findFirst()
                .filter(any -> source.disagrees(now))
                .map(time -> {
                    String skew = roughly(Math.abs(time.skewMs(now)));
                    return DIFFERS.of(node, skew, time.skewMs(now) > 0 ? "ahead of" : "behind", time.owner(), advice);
                });
    }

    private static String roughly(long ms) {
        var units = Stream.of(TimeUnit.DAYS, TimeUnit.HOURS, TimeUnit.MINUTES).filter(each -> ms >= each.toMillis(2));
        TimeUnit unit = units.findFirst().orElse(TimeUnit.SECONDS);
        return Math.round((double) ms / unit.toMillis(1)) + " " + unit.name().toLowerCase(Locale.ROOT);
    }
}
