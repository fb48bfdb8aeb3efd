package io.regent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.Contact;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.records.Clients;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.zk.client.Curators;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a command cannot find out is not reported as absent. Broker 1 coordinates group "b", and broker 2 group "a". */
@Tag("thorough")
class UnknownAnswersTest {
    private static CommandCluster cluster;
    private static Clients regent;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions",
                "2",
                "group.initial.rebalance.delay.ms",
                "0",
                "authorizer.class.name",
                "kafka.security.authorizer.AclAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true");
        cluster = new CommandCluster(directory, 2, "", Map.of(1, settings, 2, settings));
        regent = new Clients(Clients.of(cluster).bootstrap().split(",", 2)[0]);
        cluster.createTopic(Topic.GROUP_METADATA_TOPIC_NAME, Map.of(), List.of(List.of(1), List.of(2)));
        cluster.createTopic("orders", Map.of(), List.of(List.of(1)));
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() ->
                        regent.run("group reset a -t orders --to end --execute").exitsWith(0));
        cluster.stop(2);
        await().atMost(CommandCluster.TIMEOUT)
                .until(() -> regent.run("group list").err().contains("may be missing"));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aGroupWithoutItsCoordinatorIsNeitherAbsentNorNew() throws Exception {
        for (String words :
                List.of("delete a --if-exists --execute", "reset a -t orders --to end", "describe a", "save a")) {
            assertThat(regent.run("group " + words).exitsWith(1).err())
                    .contains("cannot tell whether group a exists", "no leader");
        }
        assertThat(regent.run("group save").exitsWith(1).err()).contains("would be incomplete");
        assertThat(regent.run("group delete d --if-exists").exitsWith(0).out()).contains("There is no group d");

        // Most users may not see the topic of offsets.
        var hidden = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, Topic.GROUP_METADATA_TOPIC_NAME, PatternType.LITERAL),
                new AccessControlEntry("User:other", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
        cluster.admin().createAcls(List.of(hidden)).all().get();
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(regent.run("group delete a --if-exists --timeout 1s")
                                .exitsWith(1)
                                .err())
                        .contains("cannot tell whether group a exists: no response"));
    }

    @Test
    void aGroupOfAnotherProtocolIsFoundByItsName() throws IOException {
        var join = new JoinGroupRequestData()
                .setGroupId("b")
                .setGroupInstanceId("worker")
                .setProtocolType("connect")
                .setSessionTimeoutMs(300_000)
                .setRebalanceTimeoutMs(300_000);
        join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("default"));
        try (Contact broker = Contact.open(regent.bootstrap(), ClientSettings.NONE, CommandCluster.TIMEOUT)) {
            assertThat(broker.probe()
                            .send(new JoinGroupRequest.Builder(join), JoinGroupResponse.class)
                            .error())
                    .isEqualTo(Errors.NONE);
        }

        assertThat(regent.run("group describe b").exitsWith(0).out()).contains("1 member");
        assertThat(regent.run("group delete b --if-exists --execute")
                        .exitsWith(1)
                        .err())
                .contains("has 1 member");
    }

    @Test
    void aPlanOrMarksThatCannotBeParsedAreUnknown() throws Exception {
        try (var zooKeeper = Curators.connect(cluster.connect(), 60_000, 60_000, ClientSettings.NONE.zooKeeper())) {
            for (String path : List.of(PlanZnodes.HEAD, "/regent/marks")) {
                zooKeeper.create().orSetData().forPath(path, Utils.utf8("damaged"));
            }
        }

        assertThat(cluster.run("replicas cancel").exitsWith(1).err()).contains("cannot tell whether there is a plan");
        assertThat(cluster.run("replicas status").out()).contains("unknown whether there is a plan");
        assertThat(cluster.run("maintenance status").out()).contains("unknown which brokers");
    }
}
