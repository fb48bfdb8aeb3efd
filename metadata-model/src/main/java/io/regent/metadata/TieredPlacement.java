package io.regent.metadata;

import java.util.Map;

/** Keeps the replicas of {@linkplain TieredTopics tiered topics} off Regent's brokers. Pure. */
public final class TieredPlacement {
    private TieredPlacement() {}

    /**
     * The live brokers that cannot hold a topic with these settings. A broker that is down is not among them, because
     * it may return as either program.
     */
    public static Replicas unfitBrokers(ClusterImage image, Map<String, String> topicConfig) {
        return TieredTopics.isTiered(topicConfig)
                ? Replicas.of(image.brokers().values().stream()
                        .filter(broker -> broker.tag().isPresent())
                        .mapToInt(BrokerRegistration::id)
                        .toArray())
                : Replicas.NONE;
    }

    /** The live brokers that cannot hold this partition. There are none if its topic does not exist. */
    public static Replicas unfitBrokers(ClusterImage image, PartitionId partition) {
        return unfitBrokers(
                image, image.topic(partition.topic()).map(TopicImage::config).orElse(Map.of()));
    }

    /** The clause that explains why these brokers are unfit. */
    public static String reason(Replicas unfit) {
        return "the topic uses tiered storage, which Regent's "
                + (unfit.size() == 1 ? "broker " + unfit.get(0) + " lacks" : "brokers " + unfit + " lack");
    }
}
