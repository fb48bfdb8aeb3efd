package io.regent.lab.drill.report;

import com.google.common.collect.Maps;
import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.application.Activity;
import io.regent.lab.drill.application.ApplicationResult;
import io.regent.lab.drill.application.ClientProfile;
import io.regent.lab.drill.application.Phase;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.Acks;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.load.Gap;
import io.regent.lab.drill.load.RecordAudit;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.transfer.TransferVerdict;
import io.regent.lab.group.GroupVerdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** Results of drills that never ran. */
public final class SampleDrills {
    static final long MS = 1_000_000;

    private SampleDrills() {}

    /** For each partition one gap that begins with the fault. */
    static List<List<Gap>> gaps(long... lengthsMs) {
        return LongStream.of(lengthsMs)
                .mapToObj(ms -> List.of(new Gap(0, ms * MS)))
                .toList();
    }

    static TimelineEvent moment(Stage stage, long ms, int broker) {
        return new TimelineEvent(stage, ms * MS, "broker " + broker, OptionalInt.of(broker));
    }

    /** Broker 2 is killed, broker 3 is elected after half of the wait, and partition 0 waits longest. */
    public static RoundResult kill(long waitMs, int partitions) {
        return round(
                gaps(LongStream.range(0, partitions)
                        .map(partition -> waitMs - partition)
                        .toArray()),
                moment(Stage.KILLED, 0, 2),
                new TimelineEvent(Stage.NOTICED, MS, "a client"),
                new TimelineEvent(Stage.CONTROLLER_GONE, waitMs / 2 * MS, "gone"),
                moment(Stage.ELECTED, waitMs / 2, 3),
                new TimelineEvent(Stage.RECOVERED, waitMs * MS, "all take writes"),
                moment(Stage.RESTARTED, waitMs + 500, 2),
                moment(Stage.REJOINED, waitMs + 3_000, 2));
    }

    /** Each broker restarts in another way: with an election, in maintenance, and with the probe alone. */
    static RoundResult restart() {
        return round(
                "restart",
                gaps(50, 50),
                moment(Stage.STOPPED, 0, 1),
                moment(Stage.RESTARTED, 10, 1),
                moment(Stage.REJOINED, 50, 1),
                moment(Stage.LEADERS_BACK, 100, 1),
                moment(Stage.MAINTENANCE, 100, 3),
                moment(Stage.STOPPED, 115, 3),
                moment(Stage.RESTARTED, 120, 3),
                moment(Stage.LEADERS_BACK, 200, 3),
                moment(Stage.STOPPED, 200, 2),
                moment(Stage.ELECTED, 210, 1),
                moment(Stage.RESTARTED, 230, 2),
                moment(Stage.REJOINED, 300, 2),
                new TimelineEvent(Stage.LEADERS_BACK, 400 * MS, "all lead"));
    }

    /** Of three brokers, of which the second is the controller. */
    static RoundResult round(List<List<Gap>> gaps, TimelineEvent... moments) {
        return round("kill", gaps, moments);
    }

    private static RoundResult round(String fault, List<List<Gap>> gaps, TimelineEvent... moments) {
        return new RoundResult(
                fault,
                "Kill 1 of 1: kill -9 broker 2, the controller in epoch 1",
                List.of(1, 2, 3),
                new Expectation(Expectation.Controller.ELECTED, true, 20_000, "its session ends"),
                new BrokerAddress(2, "127.0.0.1", 9093),
                new ActiveController(2, 1),
                List.of(1),
                List.of(moments),
                gaps,
                true,
                Optional.empty(),
                OptionalLong.of(18_000));
    }

    /** @param rounds the one with the longest waits first */
    public static DrillResult drill(String name, long lost, RoundResult... rounds) {
        return new DrillResult(
                name,
                Optional.empty(),
                new DrillWorkload(name, 1, rounds[0].gaps().size(), (short) 3, 2, 600, Acks.ALL, false, false),
                List.of(rounds),
                rounds[0].longestGapsNanos(),
                new RecordAudit(7_080, new RecordAudit.Unknown(0, 0), lost, 0, 0, 0, 0, List.of()),
                7_080,
                Optional.empty(),
                Optional.empty(),
                List.of());
    }

    static DrillResult with(DrillResult drill, TransferVerdict transfers, ApplicationResult... applications) {
        return with(drill, transfers, Optional.empty(), applications);
    }

    private static DrillResult with(
            DrillResult drill,
            TransferVerdict transfers,
            Optional<GroupVerdict> groups,
            ApplicationResult... applications) {
        return new DrillResult(
                drill.cluster(),
                Optional.empty(),
                drill.workload(),
                drill.rounds(),
                drill.longestGapsNanos(),
                drill.verdict(),
                drill.consumed(),
                Optional.of(transfers),
                groups,
                List.of(applications));
    }

    /** A drill with transactions that waited longer than expected, so that no part of its JSON is empty. */
    public static DrillResult withEveryField() {
        Map<Activity, Long> pausesMs = Maps.toMap(List.of(Activity.values()), activity -> 400L);
        var round =
                new ApplicationResult.Round("kill", Maps.toMap(List.of(Phase.values()), phase -> pausesMs), 0, 0, true);
        return with(
                drill("Regent", 0, kill(99_000, 2), restart()),
                new TransferVerdict(Map.of()),
                Optional.of(new GroupVerdict(Map.of(), Optional.of("A member has failed."))),
                new ApplicationResult(ClientProfile.DEFAULT, List.of(round)));
    }
}
