package io.regent.admin.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.operations.PlanRate;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.ZnodeCopy;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplyReportTest {
    @ParameterizedTest
    @CsvSource({"NONE,the cluster has no controller", "KAFKA,is Apache Kafka"})
    void withoutARegentControllerThePlanIsSaidToWait(OperationZnodes.ControllerKind kind, String reason) {
        List<Move> moves = List.of(new Move(new PartitionId("a", 0), TopicId.NONE, Replicas.of(1), Replicas.of(2), 0));
        PlanHead head = new PlanHead(
                "p", PlanHead.Origin.OPERATOR, 0, 1, new TreeSet<>(), PlanHead.Command.RUN, OptionalLong.empty(), 1);
        OperationZnodes.Stored before = new OperationZnodes.Stored(
                ZnodeCopy.absent(),
                ZnodeCopy.absent(),
                PlanProgress.NONE,
                OptionalInt.of(4),
                kind,
                KnownBrokers.NONE,
                List.of());

        ApplyReport report = new ApplyReport(
                new Approval(moves, 0, List.of(), List.of(), List.of()),
                Optional.of(new Plan(head, moves)),
                Optional.of(new PlanRate(head.bytesPerSecond(), Optional.of(List.of()))),
                new TreeSet<>(),
                before);

        assertThat(report.lines().getLast()).contains("waits for a Regent controller", reason);
    }
}
