package io.regent.lab.drill.report;

import io.regent.lab.drill.load.Acks;
import io.regent.lab.drill.load.RecordAudit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** A drill's timeline, bar chart and conclusion as lines of text. Pure. */
public final class DrillText {

    private static final int BAR_WIDTH = 40;
    private static final int MAX_BARS = 48;

    private DrillText() {}

    public static String moment(TimelineEvent moment) {
        return String.format(
                Locale.ROOT,
                "%9d ms  %-14s %s",
                moment.afterMs(),
                moment.stage().label(),
                moment.text());
    }

    /** A heading, and a bar for each partition's longest gap. The longest bar fills the width. */
    static List<String> gapBars(List<Long> gapsNanos) {
        long longest = gapsNanos.stream().reduce(1L, Math::max);
        List<String> lines = new ArrayList<>(List.of("Longest time between two acknowledged writes, by partition"));
        for (int partition = 0; partition < Math.min(MAX_BARS, gapsNanos.size()); partition++) {
            long gap = gapsNanos.get(partition);
            String bar = "█".repeat((int) Math.max(1, Math.round((double) gap * BAR_WIDTH / longest)));
            lines.add(String.format(
                    Locale.ROOT, "  partition %3d  %7d ms  %s", partition, TimeUnit.NANOSECONDS.toMillis(gap), bar));
        }
        if (gapsNanos.size() > MAX_BARS) {
            lines.add("  and " + (gapsNanos.size() - MAX_BARS) + " more partitions");
        }
        return lines;
    }

    public static String conclusion(DrillResult result) {
        if (!result.verdict().nothingLost()) {
            return "FAILED: " + result.verdict().lost() + " acknowledged records were lost"
                    + (result.workload().acks() == Acks.LEADER ? " with acks=1." : ".")
                    + causeOfLoss(result.verdict());
        }
        if (result.verdict().foreign() > 0) {
            return "FAILED: the log contains records that this drill did not write to it.";
        }
        if (result.breaksIdempotence()) {
            return "FAILED: the log has " + result.verdict().duplicated() + " duplicated and "
                    + result.verdict().reordered() + " reordered records, although the producer is idempotent.";
        }
        if (!result.recovered()) {
            return "FAILED: the cluster did not recover in time.";
        }
        if (result.transfers().isPresent() && !result.transfers().get().passed()) {
            return "FAILED: " + result.transfers().get().text();
        }
        if (result.groups().isPresent() && !result.groups().get().passed()) {
            return "FAILED: " + result.groups().get().text();
        }
        if (!result.asExpected()) {
            return "FAILED: nothing acknowledged was lost, but the cluster did not behave as expected.";
        }
        return "Nothing acknowledged was lost.";
    }

    private static String causeOfLoss(RecordAudit verdict) {
        long destroyed = verdict.lostByAllReplicas();
        if (destroyed == 0) {
            return "";
        }
        return destroyed == verdict.lost()
                ? " The power cut removed them from all replicas, so no system could keep them. The failover lost none."
                : " The power cut removed " + destroyed
                        + " from all replicas, so no system could keep those. The failover lost "
                        + (verdict.lost() - destroyed) + ".";
    }
}
