package io.regent.admin.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.output.JsonText;
import io.regent.admin.reading.NodeReport;
import io.regent.admin.reading.Software;
import io.regent.broker.api.report.HealthReport;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.KnownBrokers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.Test;

class NodeSurveyTest {
    private static final Software NEW = Software.regent("1.2.0");
    private static final Software KAFKA = new Software("Kafka", Optional.of("3.9.x"), false);

    private final MetadataResponseData metadata = new MetadataResponseData().setControllerId(1);
    private final Map<Integer, CompletableFuture<NodeReport>> reports = new HashMap<>();

    @Test
    void everyNodeIsListedWithWhatIsKnownOfIt() {
        live(1, NEW);
        live(2, KAFKA);
        live(3, NEW);
        reports.put(3, CompletableFuture.failedFuture(new TimeoutException()));
        reports.put(5, CompletableFuture.completedFuture(new NodeReport(HealthReport.ofStall(5), NEW)));
        reports.put(6, reports.get(1));
        reports.put(9, reports.get(1));
        partitionOn(1, 2, 4);
        Registry registry = new Registry(
                Map.of(3, member(false), 5, member(false), 6, member(false), 9, member(true)),
                BrokerMarks.NONE.withMaintenance(Set.of(4), 0),
                KnownBrokers.NONE);

        NodeList list = list(Optional.of(registry));

        assertThat(list.lines())
                .map(line -> line.replaceAll("  +", "|"))
                .containsExactly(
                        "ID|ADDRESS|RACK|ROLE|SOFTWARE|VERSION|STATE|LEADERS|REPLICAS",
                        "1|host:1|-|broker, active controller|Regent|1.2.0|up|1|1",
                        "2|host:2|-|broker|Kafka|3.9.x|up|0|1",
                        "3|host:3|a|broker|Regent|unknown|unreachable|0|0",
                        "4|unknown|unknown|broker|unknown|unknown|down, maintenance|0|1",
                        "5|other:9|a|broker|Regent|1.2.0|stalled|0|0",
                        "6|other:9|a|broker|Regent|1.2.0|inactive|0|0",
                        "9|other:9|a|controller-only|Regent|1.2.0|up|0|0",
                        "",
                        "Cannot ask node 3: no response in time.",
                        "Versions differ: Regent 1.2.0 on 1,5,6,9; Kafka 3.9.x on 2; unknown on 3,4.");
        assertThat(JsonText.line(list.document()))
                .contains("\"versionsDiffer\":true")
                .doesNotContain("unknown");
    }

    @Test
    void aDeadBrokerLeavesOpenWhetherAnUpgradeIsDone() {
        live(1, NEW);
        live(2, NEW);
        assertVerdict("All listed nodes run Regent 1.2.0.", Optional.of(false));

        partitionOn(1, 3);
        assertVerdict("The nodes that tell their version run Regent 1.2.0; it is unknown on 3.", Optional.empty());
    }

    @Test
    void aBrokerThatIsDownButRegisteredIsToldFromOneThatIsGone() {
        live(1, NEW);
        partitionOn(1, 2, 3);
        reports.put(3, CompletableFuture.failedFuture(new TimeoutException()));
        Registry registry = new Registry(Map.of(3, member(false)), BrokerMarks.NONE, KnownBrokers.NONE);

        assertThat(list(Optional.of(registry)).lines())
                .filteredOn(line -> line.contains("registered"))
                .containsExactly(
                        "Broker 3 is still registered in ZooKeeper but does not respond, so it may be hung, be cut off, or have just died.");
        assertThat(registry.absenceOf(3))
                .hasValue(
                        "is still registered in ZooKeeper but does not respond, so it may be hung, be cut off, or have just died");
        assertThat(registry.absenceOf(2)).isEmpty();
    }

    @Test
    void kafkaDiffersFromRegentEvenInAnUnknownVersion() {
        live(1, NEW);
        live(2, new Software("Kafka", Optional.empty(), false));
        assertVerdict("Versions differ: Regent 1.2.0 on 1; unknown on 2.", Optional.of(true));
    }

    @Test
    void equalRangesAreNotEqualVersions() {
        live(1, KAFKA);
        live(2, KAFKA);
        assertVerdict("All listed nodes run Kafka 3.9.x, and do not tell their exact versions.", Optional.empty());
    }

    @Test
    void withoutZooKeeperTheMarksAndTheRoleOfAControllerWithoutReplicasAreUnknown() {
        live(1, NEW);
        assertThat(JsonText.line(list(Optional.empty()).document())).contains("\"role\":null", "\"marks\":null");
    }

    @Test
    void aControllerOfUnknownRoleIsCalledOnlyTheActiveController() {
        live(1, NEW);
        assertThat(list(Optional.empty()).lines().get(1))
                .contains("  active controller  ")
                .doesNotContain("unknown");
    }

    private void assertVerdict(String line, Optional<Boolean> differ) {
        NodeList list = list(Optional.empty());
        assertThat(list.lines()).endsWith(line);
        assertThat(list.document()).containsEntry("versionsDiffer", differ);
    }

    private NodeList list(Optional<Registry> registry) {
        NodeSurvey survey = new NodeSurvey(new MetadataResponse(metadata, (short) 7), registry, reports);
        return new NodeList(survey.entries(Set.of()), Optional.of(1), List.of());
    }

    private void live(int id, Software software) {
        metadata.brokers()
                .add(new MetadataResponseBroker().setNodeId(id).setHost("host").setPort(id));
        reports.put(id, CompletableFuture.completedFuture(new NodeReport(HealthReport.NONE, software)));
    }

    private void partitionOn(Integer... replicas) {
        var partition = new MetadataResponsePartition().setLeaderId(replicas[0]).setReplicaNodes(List.of(replicas));
        metadata.topics().add(new MetadataResponseTopic().setName("orders").setPartitions(List.of(partition)));
    }

    private static Registry.Member member(boolean isControllerOnly) {
        return new Registry.Member(Optional.of(new Node(0, "other", 9)), Optional.of("a"), isControllerOnly, true);
    }
}
