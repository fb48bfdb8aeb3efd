package io.regent.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.common.Invariant;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.Words;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.election.Election;
import io.regent.controller.election.ElectionEffect;
import io.regent.controller.election.ElectionEvent;
import io.regent.controller.election.Role;
import io.regent.controller.election.TermTimeline;
import io.regent.controller.membership.Membership;
import io.regent.controller.membership.MembershipEffect;
import io.regent.controller.membership.MembershipEvent;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.Connections;
import io.regent.controller.port.GivenSurveys;
import io.regent.controller.port.Inquiry;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.status.UnreliablePeers;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.RegistrationTag;
import io.regent.testing.InvariantCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plays a scenario on the {@link Membership} or the {@link Election} of node 1, without a loop or a port.
 *
 * <p>An optional first line {@code node} sets the node up. A line {@code given} or {@code when} is an event. The lines
 * after a {@code when} are all of its effects in order, and lastly the new role if it has changed. Timers show by what
 * follows from {@code pass ms=N}, and routine effects are left out. Broker n has broker epoch 10 + n.
 */
final class NodeScenario {
    enum Subject {
        MEMBERSHIP,
        ELECTION
    }

    private static final int NODE = 1;

    private record Alarm(long atMs, long order, Runnable task) {}

    private final Subject subject;
    private final PriorityQueue<Alarm> alarms =
            new PriorityQueue<>(Comparator.comparingLong(Alarm::atMs).thenComparingLong(Alarm::order));
    private final List<String> results = new ArrayList<>();
    private Membership membership;
    private Election election;
    private Words sockets = new Words("sockets");
    private Inquiry inquiry;
    private long reconnectedMs = Long.MIN_VALUE;
    private long nowMs;
    private long alarmsSet;

    NodeScenario(Subject subject) {
        this.subject = subject;
        setUp(new Words("node"));
    }

    private void setUp(Words words) {
        Candidacy candidacy = words.has("candidacy") ? Candidacy.valueOf(words.text("candidacy")) : Candidacy.ORDINARY;
        boolean observes = words.contains("observer");
        NodeSettings settings =
                new NodeSettings(NODE, candidacy, false, Map.of(), TestSettings.DEFAULTS, false, 0, false, observes);
        membership = new Membership(settings, false, observes);
        election = new Election(settings);
    }

    void play(List<String> lines) {
        List<String> played = new ArrayList<>();
        for (String line : lines) {
            Words words = new Words(line);
            if (words.first().equals("node")) {
                setUp(words);
                played.add(line);
            } else if (Set.of("given", "when").contains(words.first())) {
                played.add(line);
                List<String> effects = effectsOf(words);
                played.addAll(words.first().equals("when") ? effects : List.of());
            }
        }
        assertThat(String.join("\n", played)).isEqualTo(String.join("\n", lines));
    }

    private List<String> effectsOf(Words event) {
        results.clear();
        Role before = election.role();
        try {
            apply(event);
            toElection(new ElectionEvent.TurnEnded());
        } catch (Invariant.Violation e) {
            assertThat(event.first()).as(e.getMessage()).isEqualTo("when");
            assertThat(InvariantCheck.take()).containsExactly(e.getMessage());
            return List.of("an invariant is broken");
        }
        if (!election.role().equals(before)) {
            results.add("role " + election.role().getClass().getSimpleName());
        }
        return List.copyOf(results);
    }

    private void apply(Words words) {
        int id = words.number("node", NODE);
        Term term = new Term(NODE, words.number("epoch", 1), 0);
        switch (words.second()) {
            case "pass" -> pass(words.number("ms", 0));
            case "sockets" -> sockets = words;
            case "registered" -> stored(registrations(words));
            case "reports" -> stored(reports(words));
            case "unannounced-reports" ->
                membership.step(new MembershipEvent.Stored(reports(words)), nowMs, connections());
            case "refused" -> reported(new PeerWatch.Dead(id, epochOf(id), PeerWatch.Sign.CLOSED_CONNECTIONS, ""));
            case "responds" -> reported(new PeerWatch.Revived(id, epochOf(id)));
            case "answers" -> reported(new PeerWatch.Answered(id, epochOf(id), words.number("roll", 1)));
            case "silent" -> reported(new PeerWatch.Silence(silent(ids(words, "nodes"), false)));
            case "unopposed" -> stored(new StoreEvent.Unopposed(inquiry.reports()));
            case "promises" -> readPromises(words);
            case "round-interrupted" -> proceed(inquiry.roundInterrupted());
            case "reconnected" -> reconnectedMs = nowMs;
            case "asked" -> results.add(state());
            case "session" -> stored(new StoreEvent.SessionStarted());
            case "expired" -> stored(new StoreEvent.SessionExpired());
            case "won" -> stored(new StoreEvent.Elected(term));
            case "lost" -> stored(new StoreEvent.ElectionLost(OptionalInt.of(id)));
            case "race-failed" -> stored(new StoreEvent.ElectionFailed("scripted"));
            case "loaded" ->
                stored(new StoreEvent.Loaded(term, ClusterImage.EMPTY, new TreeMap<>(), List.of(), StoredHistory.NONE));
            case "vacant" -> stored(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
            case "holder" -> stored(new StoreEvent.ControllerObserved(true, OptionalInt.of(id), id == NODE));
            case "read" -> stored(new StoreEvent.EpochObserved(term.epoch()));
            case "preferred" -> stored(new StoreEvent.PreferredControllersObserved(ids(words, "nodes")));
            case "nominated" -> stored(new StoreEvent.PreferredControllersObserved(Set.of(id), true));
            case "commit-failed" -> stored(new StoreEvent.CommitFailed(term, 0, "scripted"));
            case "commit-collided" -> stored(new StoreEvent.CommitCollided(term, 0, "scripted"));
            case "epoch-refused" -> toElection(new ElectionEvent.EpochRefused(words.number("count", 0)));
            case "surveyed" -> surveyed(ids(words, "denying"));
            case "shutdown" -> toElection(new ElectionEvent.Leave(TermTimeline.SHUTDOWN));
            default -> throw new IllegalArgumentException("unknown event: " + words);
        }
    }

    /** Plays rounds of the latest accusation. {@code accusations.txt} explains the words. */
    private void readPromises(Words words) {
        for (int round = 0; round < words.number("rounds", 1); round++) {
            for (PeerWatch.Dead dead : inquiry.reports()) {
                int id = dead.brokerId();
                inquiry = inquiry.found(id, promise(words.text(String.valueOf(id))));
                if (inquiry.mustAccuse(id)) {
                    results.add("mark " + id + " as accused");
                }
            }
            proceed(inquiry.roundEnded(nowMs, reconnectedMs));
        }
    }

    private static Optional<Inquiry.Promise> promise(String word) {
        return switch (word) {
            case "missing" -> Optional.empty();
            case "unmarked" -> Optional.of(new Inquiry.Promise(1, 0, false));
            case "accused" -> Optional.of(new Inquiry.Promise(1, 0, true));
            case "objected" -> Optional.of(new Inquiry.Promise(1, 1, false));
            case "accused-again" -> Optional.of(new Inquiry.Promise(1, 1, true));
            case "renewed" -> Optional.of(new Inquiry.Promise(2, 0, false));
            default -> throw new IllegalArgumentException("unknown promise: " + word);
        };
    }

    private void proceed(Inquiry.Next next) {
        if (next instanceof Inquiry.ReadAgain again) {
            inquiry = again.inquiry();
            pass(again.delayMs());
        } else if (next == Inquiry.Outcome.UNOPPOSED) {
            stored(new StoreEvent.Unopposed(inquiry.reports()));
        } else {
            results.add("drop the accusation");
        }
    }

    private String state() {
        UnreliablePeers unreliable = membership.peers().unreliable(nowMs);
        return "peers suspected=%s cut-off=%s flapping=%s"
                .formatted(
                        text(membership.peers().suspected().stream()),
                        text(unreliable.cutOff().stream()),
                        text(unreliable.flapping().stream()));
    }

    private static StoreEvent.BrokersObserved registrations(Words words) {
        List<BrokerRegistration> brokers = new ArrayList<>();
        for (int id : ids(words, "brokers")) {
            BrokerRegistration broker = GivenBrokers.broker(id, epochOf(id));
            brokers.add(ids(words, "kafka").contains(id) ? broker : broker.withTag(new RegistrationTag(0)));
        }
        return new StoreEvent.BrokersObserved(brokers, ids(words, "deregistered"));
    }

    /** Each word such as {@code 2=3,4} is a witness with the nodes that are silent to it. */
    private static StoreEvent.SilenceObserved reports(Words words) {
        Map<Integer, Set<PeerWatch.Silent>> byWitness = new HashMap<>();
        for (String witness : words.others().keySet()) {
            byWitness.put(Integer.valueOf(witness), silent(ids(words, witness), words.contains("hangs")));
        }
        SilenceReports all = new SilenceReports(byWitness);
        return new StoreEvent.SilenceObserved(words.contains("of-observers") ? SilenceReports.NONE : all, all);
    }

    private void surveyed(Set<Integer> denying) {
        for (BrokerRegistration broker : membership.peers().registered()) {
            toElection(new ElectionEvent.Surveyed(
                    denying.contains(broker.id()) ? GivenSurveys.denying(broker) : BrokerSurvey.blank(broker)));
        }
    }

    private void stored(StoreEvent.ForElection event) {
        if (event instanceof StoreEvent.ForMembership nodes) {
            toMembership(new MembershipEvent.Stored(nodes));
        }
        toElection(new ElectionEvent.Stored(event));
    }

    private void reported(PeerWatch.Report report) {
        toMembership(new MembershipEvent.Reported(report));
    }

    private void toMembership(MembershipEvent event) {
        for (MembershipEffect effect : membership.step(event, nowMs, connections())) {
            inquiry = effect instanceof MembershipEffect.Accuse latest ? latest.accusation() : inquiry;
            if (effect instanceof MembershipEffect.SetTimer timer) {
                after(timer.delayMs(), () -> toMembership(timer.event()));
            } else if (subject == Subject.MEMBERSHIP) {
                show(effect);
            } else if (effect instanceof MembershipEffect.Verdict verdict) {
                toElection(new ElectionEvent.Judged(verdict));
            }
        }
    }

    private void show(MembershipEffect effect) {
        switch (effect) {
            case MembershipEffect.CallRoll roll -> results.add("call roll=" + roll.number());
            case MembershipEffect.Accuse latest ->
                results.add("accuse nodes="
                        + text(latest.accusation().reports().stream().map(PeerWatch.Dead::brokerId)));
            case MembershipEffect.ReportSilent silent ->
                results.add("report nodes=" + text(silent.nodes().stream().map(PeerWatch.Silent::brokerId)));
            case MembershipEffect.Suspected(PeerWatch.Dead dead) -> results.add("suspected " + dead.brokerId());
            case MembershipEffect.Unreachable(PeerWatch.Dead dead) -> results.add("unreachable " + dead.brokerId());
            case MembershipEffect.Revived revived -> results.add("revived " + revived.nodeId());
            case MembershipEffect.Reachable reachable -> results.add("reachable " + reachable.nodeId());
            case MembershipEffect.OwnVerdict own ->
                results.add("this node is " + (own.suspected() ? "silent" : "heard"));
            default -> {}
        }
    }

    private void toElection(ElectionEvent event) {
        if (subject != Subject.ELECTION) {
            return;
        }
        for (ElectionEffect effect : election.step(event, membership.peers(), nowMs, connections())) {
            switch (effect) {
                case ElectionEffect.RunForController race -> results.add("race");
                case ElectionEffect.ReplaceDeadController race -> results.add("race to replace " + race.controllerId());
                case ElectionEffect.TakeOverFrom race -> results.add("race to take over from " + race.controllerId());
                case ElectionEffect.RenewTerm race -> results.add("race to renew");
                case ElectionEffect.RemoveDeadController dead ->
                    results.add("remove controller " + dead.controllerId());
                case ElectionEffect.Resign resign -> results.add("resign");
                case ElectionEffect.BeginTerm begin -> results.add("begin term");
                case ElectionEffect.ActivateTerm activate -> results.add("activate term");
                case ElectionEffect.EndTerm end -> results.add("end term");
                case ElectionEffect.SetTimer timer -> after(timer.delayMs(), () -> toElection(timer.event()));
                case ElectionEffect.ContinueTerm routine -> {}
                case ElectionEffect.Survey routine -> {}
            }
        }
    }

    private Connections connections() {
        Map<Integer, PeerWatch.ConnectionState> states = new HashMap<>();
        membership.peers().nodes().forEach(node -> states.put(node.id(), PeerWatch.ConnectionState.CONNECTED));
        ids(sockets, "failed").forEach(id -> states.put(id, PeerWatch.ConnectionState.FAILED));
        return new Connections(states, ids(sockets, "linked"), false, Optional.empty());
    }

    private void after(long delayMs, Runnable task) {
        alarms.add(new Alarm(nowMs + delayMs, alarmsSet++, task));
    }

    private void pass(long ms) {
        long untilMs = nowMs + ms;
        while (!alarms.isEmpty() && alarms.peek().atMs() <= untilMs) {
            nowMs = alarms.peek().atMs();
            alarms.remove().task().run();
        }
        nowMs = untilMs;
    }

    private static long epochOf(int id) {
        return 10L + id;
    }

    private static Set<Integer> ids(Words words, String key) {
        return words.has(key) ? new TreeSet<>(Words.ids(words.text(key))) : Set.of();
    }

    private static Set<PeerWatch.Silent> silent(Set<Integer> ids, boolean hangs) {
        return ids.stream().map(id -> new PeerWatch.Silent(id, hangs)).collect(Collectors.toSet());
    }

    private static String text(Stream<Integer> ids) {
        return ids.sorted().map(String::valueOf).collect(Collectors.joining(","));
    }
}
