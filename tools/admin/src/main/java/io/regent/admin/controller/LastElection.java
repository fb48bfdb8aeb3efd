package io.regent.admin.controller;

import com.google.common.collect.Lists;
import io.regent.admin.health.IncidentText;
import io.regent.admin.output.Document;
import io.regent.metadata.Incident;
import io.regent.metadata.IncidentLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The steps of an incident that belong to one election.
 *
 * @param faultMs the time of the fault or stop, from which the printed times count; since 1970
 * @param steps the fault or stop just before it if there was one, the election, and the start of the term
 */
public record LastElection(int incident, long faultMs, List<Incident.Step> steps) {
    /** An incident lasts while a broker is away, so an older step than this is unrelated to the election. */
    private static final long MAX_LEAD_MS = 5_000;

    /** Returns empty if no incident has the election of this term. */
    public static Optional<LastElection> of(Holder holder, IncidentLog log) {
        return log.incidents().reversed().stream()
                .flatMap(incident -> incident.steps().stream()
                        .filter(step -> step.stage() == Incident.Stage.ELECTED && step.epoch() == holder.epoch())
                        .map(elected -> around(elected, incident.steps()))
                        .map(steps -> new LastElection(incident.number(), incident.faultMs(steps.getFirst()), steps)))
                .findFirst();
    }

    private static List<Incident.Step> around(Incident.Step elected, List<Incident.Step> all) {
        int index = all.indexOf(elected);
        Stream<Incident.Step> cause = all.subList(0, index).reversed().stream()
                .takeWhile(
                        step -> step.stage() != Incident.Stage.ELECTED && elected.atMs() - step.atMs() <= MAX_LEAD_MS)
                .filter(step -> step.stage().isFault() || step.stage() == Incident.Stage.STOPPING)
                .limit(1);
        Stream<Incident.Step> start = Stream.of(Incident.Stage.ELECTED, Incident.Stage.LOADED, Incident.Stage.ANNOUNCED)
                .flatMap(stage -> all.stream()
                        .skip(index)
                        .filter(step -> step.stage() == stage)
                        .limit(1));
        return Stream.concat(cause, start).toList();
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of("Last election (incident " + incident + "):"));
        steps.forEach(step ->
                lines.add("%8s  %s".formatted(IncidentText.duration(step.atMs() - faultMs), IncidentText.text(step))));
        return lines;
    }

    public Document document() {
        return Document.of("incident", incident).with("steps", Lists.transform(steps, IncidentText::document));
    }
}
