package io.regent.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.junit.jupiter.api.Test;

class VerificationTest {
    private static final Uuid ID = new Uuid(1, 2);

    private final StepReport report = new StepReport();
    private final MetadataResponseData metadata = new MetadataResponseData();

    private static ConfigRecord setting(String key, String value) {
        return new ConfigRecord()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("t")
                .setName(key)
                .setValue(value);
    }

    private static PartitionRecord partition(int number) {
        return new PartitionRecord()
                .setTopicId(ID)
                .setPartitionId(number)
                .setReplicas(List.of(1, 2))
                .setLeaderEpoch(4);
    }

    @Test
    void theMinIsrThatKafkaAddsToAnOldExportIsNoDifference() {
        ConfigRecord added = new ConfigRecord()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setName("min.insync.replicas")
                .setValue("1");

        new Verification(new Snapshot(List.of()), report).compareSettings(List.of(added), new MetadataResponseData());

        assertThat(report.subjects()).isEmpty();
    }

    @Test
    void settingsDifferByTheirMeaningAndNotByTheirSpelling() {
        new Verification(
                        new Snapshot(List.of(
                                setting("ratio", ".50"),
                                setting("list", "a, b"),
                                setting("flag", "TRUE"),
                                setting("secret", "x"),
                                setting("changed", "1"),
                                setting("lost", "1"))),
                        report)
                .compareSettings(
                        List.of(
                                setting("ratio", "0.5"),
                                setting("list", "a,b"),
                                setting("flag", "true"),
                                setting("secret", null),
                                setting("changed", "2"),
                                setting("added", "1")),
                        metadata);

        assertThat(report.subjects().get("different"))
                .containsExactly(
                        "added of topic t is new", "changed of topic t is now 2", "lost of topic t is missing");
    }

    private static ConfigRecord ofBroker(String broker, String key, String value) {
        return setting(key, value)
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(broker);
    }

    @Test
    void eachBrokerMustRunWithItsOwnSettingsOrElseTheDefaults() {
        Verification verification = new Verification(
                new Snapshot(List.of(
                        ofBroker("1", "threads", "2"),
                        ofBroker("", "threads", "4"),
                        ofBroker("", "retention", "-1"),
                        ofBroker("1", "secret", "x"),
                        ofBroker("1", "path", "${env:HOME}"))),
                report);

        verification.compareInForce(1, Map.of("threads", "2", "retention", "-1", "path", "/home"));
        verification.compareInForce(2, Map.of("threads", "2", "retention", ""));

        assertThat(report.subjects().get("not-in-force"))
                .containsExactly("retention of broker 2 is not set", "threads of broker 2 is 2");
    }

    @Test
    void aBrokerBeforeKafka43IsNamed() {
        Verification verification = new Verification(new Snapshot(List.of()), report);

        verification.checkRelease(1, (short) 29);
        verification.checkRelease(2, (short) 30);

        assertThat(report.subjects().get("kafka-unsupported")).containsExactly("the release that broker 1 runs");
    }

    @Test
    void eachDifferenceOfTopicsAndFeaturesIsNamed() {
        Verification verification = new Verification(
                new Snapshot(List.of(
                        new FeatureLevelRecord().setName("f").setFeatureLevel((short) 1),
                        new TopicRecord().setName("t").setTopicId(ID),
                        partition(0),
                        partition(1))),
                report);
        metadata.topics().add(new MetadataResponseTopic().setName("later"));
        metadata.topics()
                .add(new MetadataResponseTopic()
                        .setName("t")
                        .setPartitions(List.of(new MetadataResponsePartition()
                                .setLeaderId(-1)
                                .setLeaderEpoch(3)
                                .setReplicaNodes(List.of(2, 1)))));

        verification.compareTopics(metadata);
        verification.compareFeatures(Map.of());

        assertThat(verification.isServing(metadata)).isFalse();
        assertThat(report.subjects()).containsOnlyKeys("different", "broker-missing", "partition-offline", "new-topic");
        assertThat(report.subjects().get("different"))
                .containsExactly(
                        "feature f is below level 1",
                        "partition t-0 has an earlier leader epoch",
                        "partition t-0 has the replicas [2, 1] and not [1, 2]",
                        "partition t-1 is missing",
                        "topic t has another id");
    }
}
