package io.regent.cli.feature;

import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.Outcomes;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.metadata.Feature;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** What {@code regent feature enable} and {@code disable} share. */
abstract class FeatureSwitchCommand implements Callable<Integer> {
    /** {@code regent feature enable}. */
    @Command(
            name = "enable",
            description = {
                "Enable features. Every node must run a version of Regent that supports them.",
                "Apache Kafka's brokers cannot join the cluster while a feature is enabled."
            })
    @CommandHelp(effect = Effect.ACTS, examples = "regent feature enable group.version")
    static final class Enable extends FeatureSwitchCommand {
        Enable() {
            super("enable", Feature.LEVEL);
        }

        @Override
        String consequence(Set<String> named, Set<String> enabled) {
            return "Apache Kafka cannot join the cluster while a feature is enabled.";
        }
    }

    /** {@code regent feature disable}. */
    @Command(
            name = "disable",
            description = {
                "Disable features. Their groups become classic groups, and keep all offsets.",
                "It is refused while one of these groups has members."
            })
    @CommandHelp(effect = Effect.ACTS, examples = "regent feature disable streams.version")
    static final class Disable extends FeatureSwitchCommand {
        Disable() {
            super("disable", (short) 0);
        }

        @Override
        String consequence(Set<String> named, Set<String> enabled) {
            List<String> sentences = new ArrayList<>(List.of("All offsets are kept."));
            Set<String> alreadyOff = Sets.difference(named, enabled);
            if (!alreadyOff.isEmpty()) {
                sentences.add(
                        "This command converted no groups of what was already off: " + String.join(", ", alreadyOff)
                                + ". If a Kafka controller has removed a feature, see docs/reference/features.md.");
            }
            Set<String> others = Sets.difference(enabled, named);
            if (!others.isEmpty()) {
                sentences.add("Apache Kafka cannot return until you also disable " + String.join(", ", others) + ".");
            } else if (!enabled.isEmpty()) {
                sentences.add(Feature.WAY_BACK);
            }
            return String.join(" ", sentences);
        }
    }

    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The features: group.version, streams.version.")
    private List<String> names;

    @Mixin
    private DryRunOption dryRun;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    private final String verb;
    private final short level;

    private FeatureSwitchCommand(String verb, short level) {
        this.verb = verb;
        this.level = level;
    }

    /** What the change means for other brokers, given the features that were enabled before it. */
    abstract String consequence(Set<String> named, Set<String> enabled);

    @Override
    public Integer call() {
        Map<String, FeatureUpdate> updates = updates();
        try (ClusterClient cluster = options.connect(timeout.get())) {
            Set<String> enabled = new TreeSet<>(
                    FeatureListCommand.read(cluster).finalizedFeatures().keySet());
            Map<String, KafkaFuture<Void>> results = cluster.admin()
                    .updateFeatures(updates, new UpdateFeaturesOptions().validateOnly(dryRun.isGiven()))
                    .values();
            Outcomes outcomes = new Outcomes("features");
            String status = verb + "d";
            for (String name : updates.keySet()) {
                try {
                    cluster.await(results.get(name), verb + " " + name);
                    outcomes.add(
                            name,
                            dryRun.isGiven() ? "possible" : status,
                            "The feature " + name + (dryRun.isGiven() ? " can be " : " is ") + status + ".",
                            Map.of());
                } catch (CommandFailure e) {
                    outcomes.fail(name, e.getMessage() + hint(cluster, e));
                }
            }
            outcomes.concludeIfSuccessful(
                    dryRun.isGiven() ? DryRunOption.HINT : consequence(updates.keySet(), enabled));
            return outcomes.print(options);
        }
    }

    private Map<String, FeatureUpdate> updates() {
        Set<String> known = Feature.supported().keySet();
        Map<String, FeatureUpdate> updates = new LinkedHashMap<>();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new CommandFailure(
                        ClusterClient.unknown("feature", name, known, "the features are " + String.join(", ", known)));
            }
            updates.put(
                    name,
                    new FeatureUpdate(
                            level,
                            level == 0 ? FeatureUpdate.UpgradeType.SAFE_DOWNGRADE : FeatureUpdate.UpgradeType.UPGRADE));
        }
        return updates;
    }

    /** A controller that does not know the feature does not name itself as the obstacle. */
    private static String hint(ClusterClient cluster, CommandFailure failure) {
        if (!(failure.getCause() instanceof InvalidRequestException
                || failure.getCause() instanceof UnsupportedVersionException)) {
            return "";
        }
        return " (the controller, node " + cluster.metadata(List.of()).data().controllerId()
                + ", runs Apache Kafka, but features need Regent on every node)";
    }
}
