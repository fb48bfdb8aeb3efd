package io.regent.controller.zk.healing;

import com.google.common.collect.Sets;
import io.regent.metadata.HealingReport;
import io.regent.metadata.HealingReport.DeadBroker;
import io.regent.metadata.HealingReport.Estimate;
import io.regent.metadata.HealingReport.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Says for the log how the report of healing has changed. Pure functions. */
final class HealingLog {
    private HealingLog() {}

    static List<String> changes(HealingReport before, HealingReport next) {
        List<String> lines = new ArrayList<>();
        next.dead().forEach((id, broker) -> {
            DeadBroker known = before.dead().get(id);
            if (known == null || !before.mainReason(known).equals(next.mainReason(broker))) {
                lines.add("Healing: " + (broker.isDirectory() ? "a log directory of broker " : "broker ") + id
                        + " with " + broker.replicas() + " replicas has been dead since "
                        + Instant.ofEpochMilli(broker.sinceMs()) + "; " + next.mainReason(broker));
            }
        });
        Sets.difference(before.dead().keySet(), next.dead().keySet())
                .forEach(id -> lines.add("Healing: broker " + id + " has returned or has no offline replicas left"));
        next.estimate()
                .filter(estimate ->
                        estimate.partitions() > 0 && !next.estimate().equals(before.estimate()))
                .ifPresent(estimate -> lines.add(describe(
                        estimate,
                        next.enabled() || !next.brokers(Verdict.HEALING).isEmpty())));
        return lines;
    }

    /** The problems come with advice, which nobody needs for a plan that will not run. */
    private static String describe(Estimate estimate, boolean isEnabled) {
        String work = estimate.copies() + " copies of " + estimate.partitions() + " partitions, with "
                + estimate.bytes() + " bytes.";
        return isEnabled
                ? ("Healing brokers " + estimate.brokers() + " takes " + work + " "
                                + String.join(" ", estimate.problems()))
                        .strip()
                : "Healing is disabled. For brokers " + estimate.brokers() + " it would take " + work;
    }
}
