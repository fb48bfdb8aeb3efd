package io.regent.lab.drill.report;

import static io.regent.lab.report.Html.tag;

import io.regent.admin.health.IncidentLanes;
import io.regent.admin.health.IncidentText;
import io.regent.lab.report.Block;
import io.regent.lab.report.Colour;
import io.regent.lab.report.Html;
import io.regent.lab.report.LaneChart;
import io.regent.lab.report.Report;
import io.regent.metadata.Incident;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Draws a recorded incident like a round of a drill. It has no lanes of writes, since nobody timed any. Pure. */
public final class IncidentReport {
    private IncidentReport() {}

    public static Report of(Incident incident) {
        String summary = IncidentText.summary(incident);
        Block headline = new Block.Headline(
                List.of(Character.toUpperCase(summary.charAt(0)) + summary.substring(1) + "."),
                IncidentText.facts(incident),
                List.of());
        return new Report(
                IncidentText.title(incident) + " · " + IncidentText.began(incident),
                List.of(headline, Block.drawn("story", "What happened", () -> story(incident))),
                IncidentText.document(incident));
    }

    private static List<Html> story(Incident incident) {
        long lastMs = incident.lastMs() - incident.beganMs();
        long failoverMs = incident.failoverMs().orElse(lastMs);
        LaneChart failover = RoundHtml.chartUntil(failoverMs);
        failover.group("Stages", "after");
        Set<Stage> marked = EnumSet.noneOf(Stage.class);
        List<Html> steps = new ArrayList<>();
        for (Step step : incident.steps()) {
            long ms = step.atMs() - incident.beganMs();
            steps.add(RoundHtml.step(ms, IncidentText.label(step.stage()), IncidentText.text(step)));
            if (ms <= failoverMs && marked.add(step.stage())) {
                failover.mark(IncidentText.label(step.stage()), (double) ms);
            }
        }
        failover.group("Nodes", "");
        List<Html> story = new ArrayList<>(List.of(withNodes(failover, incident), tag("p.key", IncidentText.SCOPE)));
        if (lastMs > failoverMs) {
            story.addAll(List.of(tag("h3", "The whole incident"), withNodes(RoundHtml.chartUntil(lastMs), incident)));
        }
        story.addAll(List.of(tag("h3", "Step by step"), tag("table.steps", steps)));
        return story;
    }

    private static Html withNodes(LaneChart chart, Incident incident) {
        IncidentLanes.of(incident)
                .forEach((node, spans) -> chart.lane(
                        "node " + node, spans.stream().map(IncidentReport::bar).toList(), ""));
        return chart.html();
    }

    private static LaneChart.Bar bar(IncidentLanes.Span span) {
        Colour colour = switch (span.state()) {
            case CONTROLLER -> Colour.CONTROLLER;
            case DOWN -> Colour.FAILED;
            case RETURNING -> Colour.RETURNS;
        };
        return new LaneChart.Bar((double) span.fromMs(), (double) span.toMs().orElse(Long.MAX_VALUE), colour);
    }
}
