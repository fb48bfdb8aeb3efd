package io.regent.broker.health;

import io.regent.common.HealthFinding;
import io.regent.controller.core.topic.TopicDeletions;
import io.regent.metadata.Abandonment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** What brokers that are down leave unfinished, as only the active controller knows it. Pure. */
public final class MissingBrokers {
    private static final HealthFinding.Kind ABANDONED =
            new HealthFinding.Kind("broker-abandoned", "broker {} is abandoned, and {}");
    private static final HealthFinding.Kind DELETION_WAITS = new HealthFinding.Kind(
            "deletion-waits", "the deletion of a topic waits for broker {}, which is down; bring it back, or {}");

    private MissingBrokers() {}

    /** Returns a finding for each abandoned broker that is still a replica. */
    public static List<HealthFinding> problems(ClusterImage image) {
        return image.abandoned().stream()
                .filter(image::hostsAny)
                .map(
                        id -> ABANDONED.of(
                                id,
                                image.hostsAny(id, topic -> lacksSpare(topic, id, image))
                                        ? "too few brokers are left to take its replicas; start a new broker, or an empty one with the id "
                                                + id
                                        : "the controller copies its replicas to other brokers; see \"regent replicas status\""))
                .toList();
    }

    private static boolean lacksSpare(TopicImage topic, int brokerId, ClusterImage image) {
        return IntStream.range(0, topic.partitionCount())
                .mapToObj(number -> topic.assignment(number).target())
                .anyMatch(target -> target.contains(brokerId) && image.lacksSpareFor(target));
    }

    /** Returns a finding for each broker for which the deletion of a topic waits. */
    public static List<HealthFinding> warnings(ClusterImage image) {
        Map<Integer, List<String>> topics = new TreeMap<>();
        for (String topic : image.deletions().keySet()) {
            TopicDeletions.awaitedBrokers(image, topic).stream()
                    .forEach(id ->
                            topics.computeIfAbsent(id, _ -> new ArrayList<>()).add(topic));
        }
        return topics.keySet().stream()
                .map(id -> DELETION_WAITS
                        .of(id, Abandonment.advice(Replicas.of(id)))
                        .withTopics(topics.get(id)))
                .toList();
    }

    /** Whether these findings name the broker as abandoned. */
    public static boolean isAbandoned(int brokerId, List<HealthFinding> findings) {
        return findings.stream()
                .anyMatch(finding -> finding.code().equals(ABANDONED.code())
                        && finding.values().getFirst().equals(Integer.toString(brokerId)));
    }
}
