package io.regent.admin.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.reading.GroupOffsets;
import io.regent.admin.reading.Logs;
import io.regent.broker.group.outline.GroupOutline;
import io.regent.broker.metadata.MetadataSnapshot;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Test;

class GroupReportTest {
    @Test
    void commitsOfDeletedPartitionsLeaveTheLagKnownAndAreStillListedForDeletion() {
        var metadata = new MetadataResponseData();
        metadata.topics()
                .add(new MetadataResponseTopic()
                        .setName("kept")
                        .setPartitions(List.of(new MetadataResponsePartition())));
        var kept = new TopicPartition("kept", 0);
        var commits = Map.of(kept, 3L, new TopicPartition("kept", 1), 4L, new TopicPartition("deleted", 0), 5L);
        var group = new GroupOutline("readers", GroupOutline.Type.CLASSIC, "Empty", List.of());
        var log = new Logs.OfPartition(OptionalLong.empty(), OptionalLong.of(0), OptionalLong.of(10));

        GroupReport report = GroupReport.of(
                new GroupOffsets(group, commits),
                1,
                MetadataSnapshot.of(metadata, "PLAINTEXT"),
                partition -> partition.equals(kept) ? log : Logs.OfPartition.NOT_KNOWN);

        assertThat(report.lagText()).isEqualTo("7");
        assertThat(report.topics()).containsExactly("kept");
        assertThat(report.commits()).isEqualTo(commits);
    }
}
