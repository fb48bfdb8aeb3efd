package io.regent.lab.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ClientSettings;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.lab.node.KafkaClients;
import io.regent.testing.TestPorts;
import io.regent.zk.server.InProcessServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class GroupCrowdTest {
    @Test
    void whenTheCrowdHasJoinedTheBrokerHasAllGroupsStableWithEqualShares(@TempDir Path directory) throws Exception {
        KafkaClients clients = new KafkaClients("127.0.0.1:" + TestPorts.next(), ClientSettings.NONE);
        try (InProcessServer zooKeeper = InProcessServer.start(
                        TestPorts.next(), Files.createDirectory(directory.resolve("zookeeper")), 3_000, Map.of());
                AutoCloseable broker = BrokerServer.start(BrokerConfig.fromMap(Map.of(
                        "broker.id",
                        "1",
                        "zookeeper.connect",
                        zooKeeper.connectString(),
                        "listeners",
                        "PLAINTEXT://" + clients.bootstrap(),
                        "log.dirs",
                        directory.resolve("logs").toString(),
                        "log.cleaner.enable",
                        "false",
                        "offsets.topic.replication.factor",
                        "1",
                        "offsets.topic.num.partitions",
                        "2",
                        "regent.features.auto.enable",
                        "true",
                        "group.consumer.min.heartbeat.interval.ms",
                        "100",
                        "group.consumer.heartbeat.interval.ms",
                        "100")))::shutdown;
                Admin admin = clients.admin(Map.of());
                GroupCrowd crowd = new GroupCrowd()) {
            admin.createTopics(List.of(new NewTopic("t", 6, (short) 1))).all().get();

            crowd.join(clients, new GroupCrowd.Shape("t", 6, 2, 3));

            crowd.verify();
            assertThat(admin.describeConsumerGroups(List.of("t-0", "t-1"))
                            .all()
                            .get()
                            .values())
                    .allSatisfy(group -> {
                        assertThat(group.state()).hasToString("Stable");
                        assertThat(group.members())
                                .map(member ->
                                        member.assignment().topicPartitions().size())
                                .containsExactly(2, 2, 2);
                    });
        }
    }
}
