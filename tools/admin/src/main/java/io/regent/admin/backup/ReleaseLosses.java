package io.regent.admin.backup;

import com.google.common.base.Stopwatch;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.topics.RetentionLoss;
import io.regent.admin.topics.TopicChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Asks the brokers how many records the end of a hold lets them delete. Stateless. */
public final class ReleaseLosses {
    private ReleaseLosses() {}

    /** The topics that may lose records, by name. A failure makes their number unknown, and throws nothing. */
    public static Map<String, RetentionLoss> count(Supplier<ClusterClient> connect, List<Release> releases) {
        if (releases.isEmpty()) {
            return Map.of();
        }
        Map<String, RetentionLoss> losses = new TreeMap<>();
        try (ClusterClient cluster = connect.get()) {
            Stopwatch spent = Stopwatch.createStarted();
            for (Release release : releases) {
                Optional<RetentionLoss> loss = spent.elapsed().compareTo(cluster.timeout()) > 0
                        ? Optional.of(RetentionLoss.unknown("counting takes longer than --timeout"))
                        : loss(cluster, release);
                loss.filter(found -> found.records().orElse(1) > 0)
                        .ifPresent(found -> losses.put(release.topic(), found));
            }
        } catch (CommandFailure e) {
            releases.forEach(release -> losses.put(release.topic(), RetentionLoss.unknown(e.getMessage())));
        }
        return losses;
    }

    private static Optional<RetentionLoss> loss(ClusterClient cluster, Release release) {
        try {
            return TopicChange.plan(
                            cluster,
                            cluster.topic(release.topic()),
                            Optional.empty(),
                            Hold.replacements(release.result()))
                    .loss();
        } catch (CommandFailure e) {
            return Optional.of(RetentionLoss.unknown(e.getMessage()));
        }
    }
}
