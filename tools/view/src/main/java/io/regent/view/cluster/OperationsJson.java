package io.regent.view.cluster;

import com.google.common.collect.Maps;
import io.regent.admin.operations.PlanSummary;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.broker.cluster.insight.OperationsState;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.HealingReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the fields about the plan, the marks and healing. Pure functions. */
final class OperationsJson {
    private OperationsJson() {}

    /** @param known empty until ZooKeeper has been read */
    static Document of(Optional<OperationsState> known, Optional<List<ForeignRate>> lowerRates) {
        return Document.of("plan", readable(known).map(state -> plan(state, lowerRates)))
                .with("healing", known.flatMap(state -> state.healing().map(report -> healing(report, state))))
                .with("unreadable", known.map(OperationsState::unreadable).orElse(List.of()));
    }

    /** The fields of one broker. */
    static Document marks(Optional<OperationsState> known, int brokerId) {
        Optional<BrokerMarks> marks = readable(known).map(OperationsState::marks);
        return Document.of("maintenance", marks.map(all -> all.isInMaintenance(brokerId)))
                .with("drained", marks.map(all -> all.isDrained(brokerId)));
    }

    private static Optional<OperationsState> readable(Optional<OperationsState> known) {
        return known.filter(state -> state.unreadable().isEmpty());
    }

    private static Map<String, ?> plan(OperationsState state, Optional<List<ForeignRate>> lowerRates) {
        return state.plan()
                .map(head -> new PlanSummary(head, state.status(), state.hasRegentController(), lowerRates))
                .map(PlanSummary::document)
                .orElse(Document.of("state", "none"));
    }

    private static Document healing(HealingReport report, OperationsState state) {
        return Document.of("enabled", report.enabled())
                .with("current", state.hasRegentController())
                .with(
                        "dead",
                        Maps.transformEntries(report.dead(), (id, broker) -> dead(id, broker, report))
                                .values())
                .with("estimate", report.estimate().map(OperationsJson::estimate));
    }

    private static Document dead(int id, HealingReport.DeadBroker broker, HealingReport report) {
        return Document.of("id", id)
                .with("since", broker.sinceMs())
                .with("due", broker.dueMs())
                .with("dueMs", broker.dueMs())
                .with("replicas", broker.replicas())
                .with("directory", broker.isDirectory())
                .with("state", JsonValues.word(broker.verdict()))
                .with("reason", report.reason(broker));
    }

    private static Document estimate(HealingReport.Estimate estimate) {
        return Document.of("brokers", estimate.brokers())
                .with("partitions", estimate.partitions())
                .with("copies", estimate.copies())
                .with("bytes", estimate.bytes())
                .with("problems", estimate.problems());
    }
}
