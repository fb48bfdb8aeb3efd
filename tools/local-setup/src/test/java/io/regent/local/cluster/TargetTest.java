package io.regent.local.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.local.node.RegentLauncher;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TargetTest {
    @Test
    void aNodeIsNamedByIdByRoleOrByWhatItLeads() {
        assertThat(Target.parse(List.of("2"))).containsExactly(new Target.Broker(2));
        assertThat(Target.parse(List.of("controller"))).containsExactly(new Target.Controller());
        assertThat(Target.parse(List.of("zookeeper"))).containsExactly(new Target.ZooKeeper());
        assertThat(Target.parse(List.of("leader-of", "my-orders-12")))
                .containsExactly(new Target.LeaderOf("my-orders", 12));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-1",
                "broker-1",
                "leader-of",
                "leader-of orders",
                "leader-of -1",
                "leader-of a-b",
                "1 x",
                "1,,2"
            })
    void anythingElseIsRefused(String words) {
        List<String> target = List.of(words.split(" ", -1));
        assertThatThrownBy(() -> Target.parse(target)).isInstanceOf(CommandFailure.class);
    }

    @Test
    void severalTargetsAreSeparatedByBlanksOrCommasAndNoneMeansAll() {
        assertThat(Target.parse(List.of("1,2", "leader-of", "a-0", "zookeeper")))
                .containsExactly(
                        new Target.Broker(1),
                        new Target.Broker(2),
                        new Target.LeaderOf("a", 0),
                        new Target.ZooKeeper());
        assertThat(Target.parse(List.of())).containsExactly(new Target.All());
    }

    @Test
    void zooKeeperMeansAllServersOfAnEnsembleAndANumberMeansOne(@TempDir Path directory) {
        ClusterState state = new ClusterState(List.of(2181, 2182, 2183), new TreeMap<>(Map.of(1, 9092)), Map.of());
        LocalCluster cluster = new LocalCluster(new ClusterFiles(directory), new RegentLauncher(), state);

        assertThat(Target.resolve(Target.parse(List.of("zookeeper")), cluster)).hasSize(3);
        assertThat(state.nameOf(NodeName.ZOOKEEPER)).isEqualTo("zookeeper-1");
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(Target.resolve(Target.parse(List.of(state.targetOf(node))), cluster))
                        .containsExactly(node));
        assertThatThrownBy(() -> Target.resolve(Target.parse(List.of("zookeeper-4")), cluster))
                .hasMessageContaining("it has 3 ZooKeeper servers");
    }
}
