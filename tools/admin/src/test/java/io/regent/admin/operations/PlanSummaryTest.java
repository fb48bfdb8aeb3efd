package io.regent.admin.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.output.JsonValues;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PlanSummaryTest {
    private static final PartitionId ORDERS = new PartitionId("orders", 4);
    private static final PlanHead HEAD = new PlanHead(
            "a1", PlanHead.Origin.OPERATOR, 7, 3, new TreeSet<>(), PlanHead.Command.RUN, OptionalLong.of(1_000), 1);

    /** The status of a stuck plan whose running move has no leader. */
    private static PlanStatus status(long bytesPerSecond) {
        return new PlanStatus(
                PlanStatus.Phase.RUNNING,
                0,
                0,
                List.of(),
                1,
                List.of(new PlanStatus.Running(
                        ORDERS, Replicas.of(1), Replicas.of(2), PartitionState.NO_LEADER, 0, 9, Optional.empty())),
                List.of(new PlanStatus.Waiting("no slot", 2, ORDERS)),
                new PlanStatus.Transfer(0, 0, 9, bytesPerSecond, OptionalLong.of(60)),
                List.of(),
                true,
                new TreeSet<>());
    }

    private static JsonNode json(PlanSummary plan) throws IOException {
        ObjectMapper mapper = new ObjectMapper();
        StringWriter text = new StringWriter();
        try (JsonGenerator json = mapper.createGenerator(text)) {
            JsonValues.write(json, plan.document());
        }
        return mapper.readTree(text.toString());
    }

    @Test
    void theDocumentShowsThatAPlanWaitsForAControllerAndThatAMoveHasNoSource() throws IOException {
        JsonNode document = json(new PlanSummary(HEAD, status(5), false, Optional.empty()));

        assertThat(List.of("/createdMs", "/state", "/moves/pending", "/running/0/source", "/waiting/0/partition"))
                .map(path -> document.at(path).asText())
                .containsExactly("7", "waiting-for-controller", "2", "null", "4");
    }

    @Test
    void aPlanWithoutAControllerHasNoRateAndNoTimeLeft() {
        assertThat(new PlanSummary(HEAD, status(5), false, Optional.empty()).document())
                .containsEntry("bytesPerSecond", 0L)
                .containsEntry("secondsLeft", OptionalLong.empty());
    }

    @Test
    void aPauseCountsBeforeTheControllerHasReportedIt() {
        PlanSummary plan = new PlanSummary(HEAD.withCommand(PlanHead.Command.PAUSE), status(5), true, Optional.empty());

        assertThat(plan.phase()).isEqualTo(PlanStatus.Phase.PAUSED);
        assertThat(plan.isStuck()).isFalse();
    }

    @Test
    void underALowerRateTheTimeLeftNeedsAMeasurement() {
        Optional<List<ForeignRate>> lower = Optional.of(List.of(new ForeignRate(OptionalInt.empty(), 10)));

        assertThat(new PlanSummary(HEAD, status(0), true, lower).secondsLeft()).isEmpty();
        assertThat(new PlanSummary(HEAD, status(5), true, lower).secondsLeft()).hasValue(60);
    }
}
