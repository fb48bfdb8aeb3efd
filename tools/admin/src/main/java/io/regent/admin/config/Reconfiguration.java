package io.regent.admin.config;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import io.regent.admin.common.Units;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.admin.topics.RetentionLoss;
import io.regent.broker.config.SynonymBug;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A change of one scope's settings that the cluster has found valid, with what follows from it. One thread. */
public final class Reconfiguration {
    /** The polling interval is not shorter, because each reading connects and logs in. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final ConfigClient client;
    private final SettingEdits edits;
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, RetentionLoss> losses = new TreeMap<>();
    private int announcedWarnings;

    private Reconfiguration(ConfigClient client, SettingEdits edits) {
        this.client = client;
        this.edits = edits;
    }

    /**
     * Changes nothing.
     *
     * @param wanted an empty value deletes its key
     * @throws CommandFailure if the change is invalid or denied
     */
    public static Reconfiguration prepare(
            ConfigClient client, ConfigScope scope, Map<String, Optional<String>> wanted) {
        ScopeSettings current = client.read(scope);
        Maps.filterValues(wanted, Optional::isEmpty).keySet().forEach(key -> requireSet(current, key));
        Map<Integer, String> unread = new TreeMap<>();
        List<ScopeSettings> reached =
                scope.origin() == Origin.ALL_BROKERS ? eachBroker(client, unread) : List.of(current);
        Reconfiguration change = new Reconfiguration(client, new SettingEdits(scope, wanted, reached));
        change.send(/* validateOnly= */ true);
        if (scope.hasBrokerKeys() && SynonymBug.isTriggeredBy(wanted.keySet())) {
            KafkaBugs bugs = new KafkaBugs(
                    change.edits, Maps.toMap(Lists.transform(reached, ScopeSettings::scope), client::versions));
            bugs.refusal(current, unread).ifPresent(change::refuse);
            bugs.warning().ifPresent(change.warnings::add);
        }
        unread.forEach((id, reason) -> change.warnings.add("the effect on broker " + id + " is unknown: " + reason));
        change.warnings.addAll(change.edits.warnings());
        if (change.concernsRetention()) {
            change.losses.putAll(DefaultRetention.losses(client.cluster(), change.edits));
        }
        return change;
    }

    static void requireSet(ScopeSettings current, String key) {
        if (current.from(current.scope().origin(), key).isEmpty()) {
            throw new CommandFailure(key + " is not set for " + current.scope().title() + ", so nothing was changed"
                    + current.inForce(key)
                            .map(value -> "; its value is " + value.textWithOrigin(key))
                            .orElseGet(() -> current.keys().contains(key) ? "" : Nearest.hint(key, current.keys())));
        }
    }

    private static List<ScopeSettings> eachBroker(ConfigClient client, Map<Integer, String> unread) {
        List<ScopeSettings> brokers = new ArrayList<>();
        for (int id : client.liveBrokers()) {
            try {
                brokers.add(client.read(ConfigScope.broker(id)));
            } catch (CommandFailure e) {
                unread.put(id, e.getMessage());
            }
        }
        return brokers;
    }

    public ConfigScope scope() {
        return edits.scope();
    }

    /**
     * Makes the change, and waits until the brokers report it. Equal values are sent too, since that reloads key
     * stores.
     *
     * @param announce receives the warnings before the change, so {@link #lines} omits them afterwards
     * @return false if a broker still reports the old values after the timeout
     * @throws CommandFailure if that fails; the change may have been stored nevertheless
     */
    public boolean apply(Consumer<String> announce) {
        warnings.forEach(warning -> announce.accept("warning: " + warning));
        announcedWarnings = warnings.size();
        send(/* validateOnly= */ false);
        if (scope().origin() == Origin.LOGGER) {
            // A log level is not stored, and changes before the response.
            return true;
        }
        boolean isApplied = true;
        Stopwatch waited = Stopwatch.createStarted();
        for (ScopeSettings before : edits.reached()) {
            try {
                while (!edits.isVisible(before, client.read(before.scope()))) {
                    if (waited.elapsed().compareTo(client.cluster().timeout()) > 0) {
                        isApplied = false;
                        throw new CommandFailure("the old values are still reported; see the broker's log");
                    }
                    Uninterruptibles.sleepUninterruptibly(PAUSE);
                }
            } catch (CommandFailure e) {
                warnings.add("the change is stored, but not confirmed for "
                        + before.scope().title() + ": " + e.getMessage());
            }
        }
        return isApplied;
    }

    private void send(boolean validateOnly) {
        client.alter(scope(), edits.wanted(), validateOnly).map(edits::explain).ifPresent(this::refuse);
    }

    private void refuse(String reason) {
        throw new CommandFailure("cannot change the settings of " + scope().title() + ": " + reason);
    }

    private boolean concernsRetention() {
        return scope().hasBrokerKeys()
                && DefaultRetention.dependsOn(edits.wanted().keySet());
    }

    public List<String> lines(String verb) {
        List<String> details = new ArrayList<>(edits.lines());
        warnings.stream().skip(announcedWarnings).forEach(warning -> details.add("warning: " + warning));
        if (concernsRetention()) {
            details.addAll(lossLines());
        }
        String heading =
                verb + " " + scope().title() + (scope().origin() == Origin.LOGGER ? ", until it restarts:" : ":");
        return Stream.concat(Stream.of(heading), details.stream().map(line -> "  " + line))
                .toList();
    }

    private List<String> lossLines() {
        if (losses.isEmpty()) {
            return List.of("No topic that this user may describe keeps less than before.");
        }
        LongSummaryStatistics known = losses.values().stream()
                .flatMapToLong(loss -> loss.records().stream())
                .summaryStatistics();
        String counted = "up to " + Units.count(known.getSum(), "record");
        String amount = known.getCount() == losses.size()
                ? counted
                : known.getSum() == 0 ? "an unknown number of records" : counted + " and an unknown number more";
        List<String> worstFirst = losses.keySet().stream()
                .sorted(Comparator.comparingLong(
                        topic -> -losses.get(topic).records().orElse(Long.MAX_VALUE)))
                .toList();
        List<String> lines = new ArrayList<>(List.of("warning: " + amount + " may be deleted now, in "
                + Units.count(losses.size(), "topic") + " that this user may describe:"));
        lines.addAll(Output.listed(
                worstFirst,
                losses.size(),
                topic -> topic + ": " + losses.get(topic).text()));
        return List.copyOf(lines);
    }

    public Document document() {
        return scope().document()
                .with("changes", edits.documents())
                .with("recordsAtRisk", Maps.transformValues(losses, RetentionLoss::records))
                .with("warnings", warnings);
    }
}
