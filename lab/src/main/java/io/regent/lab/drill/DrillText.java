package io.regent.lab.drill;

import io.regent.lab.drill.load.Verdict;
import io.regent.lab.drill.transfer.TransferFigure;
import io.regent.lab.drill.transfer.TransferVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Formats a drill's timeline and results as text.
 *
 * <p>Pure; any thread.
 */
public final class DrillText {
    private static final int BAR_WIDTH = 40;
    private static final int MAX_BARS = 48;
    private static final int NANOS_PER_MS = 1_000_000;

    private DrillText() {}

    static String moment(Moment moment) {
        return String.format(
                Locale.ROOT,
                "%9d ms  %-14s %s",
                moment.afterMs(),
                moment.stage().label(),
                moment.text());
    }

    /** A bar for each partition, as long as its longest gap; the longest fills the width. */
    static List<String> gapBars(List<Long> gapsNanos) {
        long longest =
                Math.max(1, gapsNanos.stream().mapToLong(Long::longValue).max().orElse(1));
        List<String> lines = new ArrayList<>();
        for (int partition = 0; partition < Math.min(MAX_BARS, gapsNanos.size()); partition++) {
            long gap = gapsNanos.get(partition);
            int bar = (int) Math.max(1, Math.round((double) gap * BAR_WIDTH / longest));
            lines.add(String.format(
                    Locale.ROOT, "  partition %3d  %7d ms  %s", partition, gap / NANOS_PER_MS, "█".repeat(bar)));
        }
        if (gapsNanos.size() > MAX_BARS) {
            lines.add("  and " + (gapsNanos.size() - MAX_BARS) + " more partitions");
        }
        return lines;
    }

    static List<String> figures(DrillResult result) {
        Verdict verdict = result.verdict();
        List<String> lines = new ArrayList<>();
        lines.add("Longest time between two acknowledged writes, a partition");
        lines.addAll(gapBars(result.longestGapsNanos()));
        lines.add("");
        lines.add("Figures");
        lines.add(figure("longest gap", result.longestGapNanos() / NANOS_PER_MS, "ms"));
        if (result.rounds().size() > 1) {
            lines.add(figure(
                    "in the median",
                    result.medianGapNanos() / NANOS_PER_MS,
                    "ms of the longest gaps after each fault"));
        }
        lines.add(figure("acknowledged", verdict.acknowledged(), ""));
        lines.add(figure("consumed", result.consumed(), ""));
        if (verdict.unknown().total() > 0) {
            lines.add(figure(
                    "unknown",
                    verdict.unknown().total(),
                    "without an acknowledgement; " + verdict.unknown().present() + " of them are in the log"));
        }
        lines.add(figure(
                "lost",
                verdict.lost(),
                verdict.lostByAllReplicas() == 0 ? "" : verdict.lostByAllReplicas() + " of them by all replicas"));
        lines.add(figure("duplicated", verdict.duplicated(), ""));
        lines.add(figure("reordered", verdict.reordered(), ""));
        if (verdict.foreign() > 0) {
            lines.add(figure("foreign", verdict.foreign(), "records that this drill did not write there"));
        }
        verdict.lostSamples().forEach(sample -> lines.add("  lost: " + sample));
        result.transfers().ifPresent(transfers -> lines.addAll(transfers(transfers)));
        lines.add("");
        result.judgements().forEach(judgement -> lines.add(judgement.text()));
        lines.add(conclusion(result));
        return lines;
    }

    private static List<String> transfers(TransferVerdict verdict) {
        List<String> lines = new ArrayList<>(List.of("", "Transactions"));
        for (TransferFigure figure : TransferFigure.values()) {
            lines.add(String.format(Locale.ROOT, "  %-36s %8d", figure.label(), verdict.get(figure)));
        }
        lines.add(verdict.text());
        return lines;
    }

    private static String figure(String name, long value, String remark) {
        return String.format(Locale.ROOT, "  %-14s %10d  %s", name, value, remark)
                .stripTrailing();
    }

    private static String causeOfLoss(Verdict verdict) {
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

    public static String conclusion(DrillResult result) {
        if (!result.verdict().nothingLost()) {
            return "FAILED: " + result.verdict().lost() + " acknowledged records are lost."
                    + causeOfLoss(result.verdict());
        }
        if (result.verdict().foreign() > 0) {
            return "FAILED: the log holds records that this drill did not write there.";
        }
        if (!result.recovered()) {
            return "FAILED: the cluster did not recover in time.";
        }
        if (result.transfers().isPresent() && !result.transfers().get().passed()) {
            return "FAILED: " + result.transfers().get().text();
        }
        if (!result.asExpected()) {
            return "FAILED: nothing acknowledged was lost, but the cluster did not do what it should.";
        }
        return "Nothing acknowledged was lost.";
    }
}
