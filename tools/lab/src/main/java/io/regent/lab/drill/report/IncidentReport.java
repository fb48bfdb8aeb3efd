package io.regent.lab.drill.report;

import static io.regent.lab.report.Html.tag;

import io.regent.admin.health.IncidentLanes;
import io.regent.admin.health.IncidentText;
import io.regent.admin.health.SessionExpiry;
import io.regent.lab.report.Block;
import io.regent.lab.report.Colour;
import io.regent.lab.report.Html;
import io.regent.lab.report.LaneChart;
import io.regent.lab.report.Report;
import io.regent.metadata.Incident;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Draws a recorded incident like a round of a drill. It has no lanes of writes, since nobody timed any. Pure. */
public final class IncidentReport {
    private IncidentReport() {}

    public static Report of(Incident incident, long nowMs) {
        List<String> facts = IncidentText.facts(incident, nowMs);
        Block headline = new Block.Headline(
                List.of(tag("span", sentence(facts.getFirst())), tag("span", sentence(IncidentText.summary(incident)))),
                facts.subList(1, facts.size()),
                List.of());
        return new Report(
                IncidentText.title(incident) + " · " + IncidentText.began(incident),
                List.of(headline, Block.drawn("story", "What happened", () -> story(incident, nowMs))),
                IncidentText.document(incident, nowMs));
    }

    private static String sentence(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }

    private static List<Html> story(Incident incident, long nowMs) {
        long lastMs = incident.lastMs() - incident.beganMs();
        long failoverMs = incident.longestOutage(nowMs)
                .map(outage -> outage.fromMs() + outage.lengthMs(nowMs) - incident.beganMs())
                .orElse(lastMs);
        LaneChart failover = RoundHtml.chartUntil(failoverMs);
        failover.group("Stages", "after");
        Set<String> marked = new HashSet<>();
        List<Html> steps = new ArrayList<>();
        for (IncidentText.Row row : IncidentText.timeline(incident)) {
            steps.add(RoundHtml.step(row.afterMs(), row.stage(), row.text()));
            if (row.afterMs() <= failoverMs && marked.add(row.stage())) {
                failover.mark(row.stage(), (double) row.afterMs());
            }
        }
        failover.group("Nodes", "");
        List<Html> story =
                new ArrayList<>(List.of(withNodes(failover, incident, nowMs), tag("p.key", IncidentText.SCOPE)));
        Optional<SessionExpiry> expiry = SessionExpiry.of(incident, nowMs);
        expiry.ifPresent(end -> story.addFirst(tag("p", end.text())));
        if (lastMs > failoverMs) {
            LaneChart whole = RoundHtml.chartUntil(lastMs);
            expiry.ifPresent(
                    end -> whole.mark(IncidentText.label(Incident.Stage.SESSION_ENDED), (double) end.afterMs()));
            story.addAll(List.of(tag("h3", "The whole incident"), withNodes(whole, incident, nowMs)));
        }
        story.addAll(List.of(tag("h3", "Step by step"), tag("table.steps", steps)));
        return story;
    }

    private static Html withNodes(LaneChart chart, Incident incident, long nowMs) {
        IncidentLanes.of(incident)
                .forEach((node, spans) -> chart.lane(
                        "node " + node, spans.stream().map(IncidentReport::bar).toList(), ""));
        List<IncidentLanes.Span> zooKeeper = IncidentLanes.withoutZooKeeper(incident);
        if (!zooKeeper.isEmpty()) {
            chart.lane("ZooKeeper", zooKeeper.stream().map(IncidentReport::bar).toList(), "");
        }
        incident.longestOutage(nowMs).ifPresent(longest -> {
            chart.group("Partitions", "longest");
            chart.lane(
                    "no leader",
                    IncidentLanes.withoutLeader(incident).stream()
                            .map(span -> bar(span, Colour.WAITS))
                            .toList(),
                    (incident.isLowerBound(longest) ? "≥ " : "") + IncidentText.duration(longest.lengthMs(nowMs)));
        });
        return chart.html();
    }

    private static LaneChart.Bar bar(IncidentLanes.Span span) {
        Colour colour = switch (span.state()) {
            case CONTROLLER -> Colour.CONTROLLER;
            case DOWN -> Colour.FAILED;
            case RETURNING -> Colour.RETURNS;
        };
        return bar(span, colour);
    }

    private static LaneChart.Bar bar(IncidentLanes.Span span, Colour colour) {
        return new LaneChart.Bar((double) span.fromMs(), (double) span.toMs().orElse(Long.MAX_VALUE), colour);
    }
}
