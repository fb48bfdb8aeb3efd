package io.regent.view;

import static io.regent.view.FakeBrokers.SAMPLE;
import static io.regent.view.FakeCluster.state;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.cluster.insight.AdminEndpoint;
import io.regent.broker.cluster.insight.BrokerInsight.Reassignment;
import io.regent.broker.txn.OpenTransaction;
import io.regent.controller.status.PastTerm;
import io.regent.metadata.Finding;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentEntry.LostContact;
import io.regent.metadata.IncidentEntry.Outage;
import io.regent.testing.Browser;
import io.regent.zk.client.EnsembleServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.JavascriptException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;

/** The live page in Chromium, over a cluster that the test plays. */
@Tag("thorough")
class LivePageTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Path SCREENSHOTS = Path.of("target", "screenshots");

    private static Browser browser;

    private final FakeCluster cluster = new FakeCluster();
    private AdminEndpoint.Running endpoint;

    @BeforeAll
    static void startBrowser() {
        browser = Browser.start();
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void serve() throws IOException {
        serve(AdminEndpoint.Protection.NONE);
    }

    private void serve(AdminEndpoint.Protection protection) throws IOException {
        endpoint = new HttpAdminEndpoint().serve(InetSocketAddress.createUnresolved("127.0.0.1", 0), protection);
        endpoint.show(cluster.insight());
    }

    @AfterEach
    void stop() {
        endpoint.close();
    }

    private static void await(String selector, String text) {
        Awaitility.await(selector + " shows " + text)
                .atMost(SOON)
                .ignoreException(JavascriptException.class)
                .untilAsserted(() -> assertThat(browser.text(selector)).contains(text));
    }

    /** Twelve partitions on three brokers, led in turn. */
    private static List<UpdateMetadataPartitionState> orders(int... live) {
        return partitions("orders", 12, Arrays.stream(live).boxed().toList());
    }

    private static List<UpdateMetadataPartitionState> partitions(String topic, int count, List<Integer> live) {
        List<UpdateMetadataPartitionState> states = new ArrayList<>();
        for (int partition = 0; partition < count; partition++) {
            List<Integer> replicas = List.of(partition % 3 + 1, (partition + 1) % 3 + 1, (partition + 2) % 3 + 1);
            List<Integer> isr = replicas.stream().filter(live::contains).toList();
            states.add(state(topic, partition, isr.getFirst(), isr, replicas));
        }
        return states;
    }

    /** Three brokers with the topics and groups of a small shop. */
    private void announceShop(int... live) {
        List<Integer> ids = Arrays.stream(live).boxed().toList();
        List<UpdateMetadataPartitionState> states = new ArrayList<>(partitions("orders", 12, ids));
        states.addAll(partitions("customer-addresses.v2", 3, ids));
        states.addAll(partitions(FakeBrokers.OFFSETS, 50, ids));
        cluster.announce(ids, states);
    }

    private void openShop() {
        cluster.configure(
                "orders",
                Map.of("min.insync.replicas", "2", "retention.ms", "604800000", "segment.bytes", "100000000"));
        cluster.configure("customer-addresses.v2", Map.of("cleanup.policy", "compact"));
        cluster.configure(FakeBrokers.OFFSETS, Map.of());
        cluster.operations = Optional.of(SampleOperations.IDLE);
        for (int partition = 0; partition < 12; partition++) {
            cluster.brokers.logs.put(
                    new TopicPartition("orders", partition), new FakeBrokers.Log(0, 250_000, 30_000_000));
        }
        announceShop(1, 2, 3);
    }

    private void addGroup(String id, long committed) {
        List<TopicPartition> read = IntStream.range(0, 4)
                .mapToObj(number -> new TopicPartition("orders", number))
                .toList();
        cluster.brokers.groups.put(
                id,
                new FakeBrokers.StoredGroup(
                        read.stream().collect(Collectors.toMap(partition -> partition, partition -> committed)),
                        Map.of("worker-1", read.subList(0, 2), "worker-2", read.subList(2, 4))));
    }

    private static void click(String selector) {
        Awaitility.await(selector)
                .atMost(SOON)
                .untilAsserted(() -> assertThat(browser.click(selector))
                        .withFailMessage(() -> "It cannot be clicked in: " + browser.text("main"))
                        .isTrue());
    }

    private static void navigate(String view) {
        String link = "nav [href='#/" + view + "']";
        click(link);
        await(link + "[aria-current]", "");
    }

    private static List<String> visibleHeadings() {
        return browser.driver().findElements(By.cssSelector("main h2")).stream()
                .filter(WebElement::isDisplayed)
                .map(WebElement::getText)
                .toList();
    }

    /** Looks at the page as on a desktop in light colours, and as on a phone in dark ones. */
    private static void assertReadable(String state) {
        for (int width : List.of(1400, 390)) {
            browser.prefer(width == 390 ? "dark" : "light");
            browser.resize(width, 900);
            browser.resize(
                    width,
                    ((Long) browser.driver().executeScript("return document.documentElement.scrollHeight")).intValue());
            browser.screenshot(SCREENSHOTS.resolve(state + "-" + width + ".png"));
            assertThat(browser.layoutFaults()).as("at %d px", width).isEmpty();
            assertThat(browser.brokenWords()).as("at %d px", width).isEmpty();
        }
    }

    @Test
    void aHealthyClusterHasARowForEachTopicWithInternalOnesLast() {
        openShop();
        addGroup("billing", 250_000);
        browser.open(endpoint.url() + "#/topics", 1400, 900);

        await("#verdict", "Broker 1 is the controller. All partitions are healthy.");
        await("#topics [data-key=orders]", "360 MB");
        await("#groups", "billing");
        await("[data-broker='2']", "500 MB free of 1 GB");
        assertThat(browser.driver().findElements(By.cssSelector("#topics .opener")))
                .extracting(WebElement::getText)
                .containsExactly("customer-addresses.v2", "orders", FakeBrokers.OFFSETS);
        assertThat(browser.text("#changes")).doesNotContain(FakeBrokers.OFFSETS);
        assertReadable("healthy");
    }

    @Test
    void theFindingsOfAllBrokersAreListedAndCountedInTheHeadline() {
        openShop();
        cluster.health = HealthReport.NONE.with(
                List.of(SAMPLE.of("node 4 lacks a feature")), List.of(SAMPLE.of("topics are on hold")));
        cluster.brokers.warnings.putAll(Map.of(2, "topics are on hold", 3, "the heap of broker 3 is nearly full"));
        browser.open(endpoint.url(), 1400, 900);

        await(
                "#warnings",
                "Warning: the heap of broker 3 is nearly full. See "
                        + SAMPLE.of("").runbook());
        await("#findings", "Node 4 lacks a feature. See " + SAMPLE.of("").runbook());
        await("#verdict", "The brokers report 2 warnings.");
        assertThat(browser.text("#verdict")).startsWith("The brokers report 1 problem.");
    }

    @Test
    void anUnreachableZooKeeperIsTheHeadlineAndNothingIsCalledHealthy() {
        openShop();
        browser.open(endpoint.url(), 1400, 900);
        await("#verdict", "All partitions are healthy.");

        cluster.zooKeeperUnreachableSinceMs = OptionalLong.of(System.currentTimeMillis() - 180_000);
        cluster.die(2);

        await("#verdict", "Broker 2 is not responding.");
        assertThat(browser.text("#verdict"))
                .startsWith("ZooKeeper has been unreachable since")
                .contains("No failover is possible.")
                .doesNotContain("healthy");
        assertThat(browser.text("#explanations")).contains("for 3 min");
        assertThat(browser.text("#facts")).contains("2 of 3 brokers live");
        assertReadable("zookeeper-dead");
    }

    /** Gives ZooKeeper a server in each of these states, on the hosts zk1.example, zk2.example and so on. */
    private void setServers(EnsembleServer.State... states) {
        cluster.zooKeeperServers = IntStream.range(0, states.length)
                .mapToObj(index -> new EnsembleServer("zk" + (index + 1) + ".example:2181", states[index]))
                .toList();
    }

    @Test
    void aServerOfZooKeeperThatIsDownIsNamedInItsSectionAndOnceAmongTheWarnings() {
        openShop();
        cluster.registered = Optional.of(List.of(1, 2, 3));
        setServers(EnsembleServer.State.SERVING, EnsembleServer.State.DOWN, EnsembleServer.State.UNKNOWN);
        String warning = "ZooKeeper server zk2.example:2181 is down";
        cluster.health = HealthReport.NONE.with(List.of(), List.of(SAMPLE.of(warning)));
        cluster.brokers.warnings.putAll(Map.of(2, warning, 3, "the heap of broker 3 is nearly full"));
        browser.open(endpoint.url(), 1400, 900);

        await("#verdict", "2 warnings");
        await("#zookeeper", "zk1.example:2181 serving");
        assertThat(browser.text("#zookeeper")).contains("zk2.example:2181 down", "zk3.example:2181 not known");
        assertThat(browser.text("#zookeeper .troubled")).isEqualTo("down");
        assertThat(browser.text("#warnings")).containsOnlyOnce("zk2.example:2181");
        assertReadable("zookeeper-server-down");
    }

    @Test
    void theZnodesAreShownAsReadAndNotAsAnnouncedAndAsLastKnownWithoutZooKeeper() {
        openShop();
        setServers(EnsembleServer.State.SERVING, EnsembleServer.State.NOT_RESPONDING);
        browser.open(endpoint.url(), 1400, 900);
        await("#broker-ids", "not known");

        cluster.holder = OptionalInt.empty();
        await("#controller-znode", "no broker");
        cluster.elect(3);
        cluster.registered = Optional.of(List.of(1, 3, 4));
        await("#controller-znode", "broker 3, epoch 2");
        await("#broker-ids", "1, 3, 4");
        assertThat(browser.text("#zookeeper")).doesNotContain("last");

        cluster.zooKeeperUnreachableSinceMs = OptionalLong.of(System.currentTimeMillis());
        await("#controller-znode", "last known: broker 3, epoch 2");
        assertThat(browser.text("#broker-ids")).isEqualTo("last known: 1, 3, 4");
        assertThat(browser.text("#zookeeper")).contains("serving when last checked", "2181 not responding");
        assertReadable("zookeeper-last-known");
    }

    @Test
    void theChangesOfInternalTopicsAreOneRowAndCrowdOutNoOtherChange() {
        openShop();
        browser.open(endpoint.url(), 1400, 900);
        await("#changes [data-key=internal]", "50 changes since");

        cluster.announce(List.of(1, 3), partitions(FakeBrokers.OFFSETS, 50, List.of(1, 3)));

        await("#changes [data-key=internal]", "100 changes since");
        assertThat(browser.driver().findElements(By.cssSelector("#changes tbody tr")))
                .hasSize(11);
        assertThat(browser.text("#changes tbody tr")).startsWith("internal topics");
        assertThat(browser.text("#changes")).contains("orders-").doesNotContain(FakeBrokers.OFFSETS);
    }

    @Test
    void partitionsThatRefuseWritesAreInTheHeadlineAndInTheRowOfTheirTopic() {
        openShop();
        cluster.die(3);
        announceShop(1);
        browser.open(endpoint.url() + "#/topics", 1400, 900);

        await("#verdict", "53 more partitions under-replicated.");
        assertThat(browser.text("#verdict"))
                .startsWith("Brokers 2, 3 are down.")
                .contains("12 partitions refuse writes with acks=all.");
        await("#topics tbody tr", "12 refusing writes");
        click("#topics .opener");
        await("#topics .details", "refuses writes, needs 2 in sync");
        assertThat(browser.text("#topics .settings")).contains("retention.ms = 604800000 (7 days)", "(100 MB)");
        await("#failover-title", "failure");
        assertThat(browser.text("#failover-title")).containsPattern("at .*\\d\\d:\\d\\d:\\d\\d");
        assertReadable("below-min-isr");
    }

    @Test
    void aLaggingGroupComesFirstAndOpensToItsMembersAndPartitions() {
        openShop();
        addGroup("billing", 250_000);
        addGroup("search-indexer", 100_000);
        browser.open(endpoint.url() + "#/groups", 1400, 900);

        await("#groups", "600,000");
        click("#groups .opener");

        await("#groups .details [data-key=orders-3]", "150,000");
        assertThat(browser.text("#groups .details [data-key=worker-2]")).contains("client of worker-2", "10.0.0.7");
        await("#facts", "lag at least 600,000 records");
        assertThat(browser.text("#groups [data-key=billing]")).contains("at least 0", "8 partitions without a commit");
        assertReadable("lagging-group");
    }

    @Test
    void consumerAndStreamsGroupsShowTheirTypeAndEachMembersCurrentAndTargetAssignment() {
        openShop();
        addGroup("billing", 250_000);
        addGroup("totals", 100_000);
        cluster.brokers.upgrade("billing", List.of(0, 1, 2, 5), List.of(0, 1));
        cluster.brokers.upgradeToStreams("totals", List.of(2, 3));
        browser.open(endpoint.url() + "#/groups", 1400, 900);

        await("#groups [data-key=totals]", "streams");
        click("#groups [data-key=totals] .opener");
        await("#groups", "active: 0_2, 0_3");
        await("#groups", "standby: 0_2, 0_3");
        await("#groups [data-key=billing]", "consumer");
        click("#groups [data-key=billing] .opener");
        await("#groups", "orders: 0–2, 5");
        await("#groups", "orders: 0–1");
        assertReadable("reconciling-groups");
    }

    @Test
    void aDrainAndLongNamesFitIntoTheWindow() {
        openShop();
        cluster.announce(
                List.of(1, 2, 3),
                List.of(state("a-topic-with-a-very-long-name.".repeat(8), 0, 1, List.of(1), List.of(1, 2, 3))));
        cluster.reassignments = List.of(
                new Reassignment("orders", 1, List.of(3), List.of(1), 300_000_000, 700_000_000, List.of()),
                new Reassignment("orders", 5, List.of(2), List.of(1), 2_606_795, 37_793_040, List.of(2)));
        cluster.transactions = List.of(new OpenTransaction("payments-".repeat(9), "Ongoing", 1, 60_000, 3));
        cluster.operations = Optional.of(SampleOperations.state(true));
        cluster.die(2);
        cluster.elect(3);
        cluster.announce(List.of(1, 3), List.of());
        announceShop(1, 3);
        browser.open(endpoint.url(), 1400, 900);

        await("#verdict", "66 partitions under-replicated.");
        await("#failover-cause", "Broker 2 is suspected");
        await("#reassignments [data-key=orders-1]", "300 MB of 1 GB");
        await("#reassignments [data-key=orders-5]", "2.61 MB of 40.4 MB");
        await("#reassignments [data-key=orders-5]", "broker 2 is down");
        await("#plan-running", "orders-0");
        await("#topics", "very-long-name");
        for (String view : List.of("overview", "topics", "groups", "plan")) {
            navigate(view);
            assertReadable("drain-" + view);
        }
    }

    @Test
    void eachLiveBrokerShowsItsVersionUnlessItHangs() {
        cluster.brokers.versions.putAll(Map.of(2, "1.2.0", 3, "1.2.0"));
        cluster.brokers.hung.add(3);
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        browser.open(endpoint.url(), 1000, 900);

        await("[data-broker='1']", "Regent");
        await("[data-broker='2']", "Regent 1.2.0");
        assertThat(browser.text("[data-broker='3']"))
                .contains("version not known")
                .doesNotContain("Regent", "Kafka");
    }

    @Test
    void clientsAreShownAsTextWithTheirCoverageAndFilteredByTopic() {
        String markup = "<img src=x>";
        openShop();
        cluster.brokers.clients.put(
                1, SampleClients.listing(0, SampleClients.TILL, SampleClients.reader(markup, "other")));
        cluster.brokers.clients.put(
                2, SampleClients.listing(1_200, SampleClients.reader("long-".repeat(50), "orders")));
        browser.open(endpoint.url() + "#/clients", 1400, 900);

        await("#clients", markup);
        assertThat(browser.driver().findElements(By.cssSelector("main img"))).isEmpty();
        for (String text :
                List.of("User:shop", "10.0.0.7", "Produce v1", "acks=1", "4.2 MB in", "librdkafka", "2.6.0")) {
            await("#clients table", text);
        }
        for (String text : List.of("watching since", "1,200", "cannot tell: Kafka")) {
            await("#clients [data-key=coverage]", text);
        }
        click("#clients .opener");
        await("#clients .details", "Seen by broker 1");
        assertReadable("clients");

        browser.driver().findElement(By.cssSelector("#clients-controls input")).sendKeys("orders");
        Awaitility.await()
                .atMost(SOON)
                .untilAsserted(() ->
                        assertThat(browser.text("#clients")).contains("till").doesNotContain(markup));
    }

    @Test
    void withAnAuthorizerAndNoLoginThePageSaysHowToGetTheClients() throws IOException {
        endpoint.close();
        serve(new AdminEndpoint.Protection(Optional.empty(), List.of(), true, true));
        browser.open(endpoint.url() + "#/clients", 1000, 900);

        await("#clients", "Set regent.admin.users, or run \"regent clients\"");
    }

    @Test
    void theStagesOfATakeoverAreNamedAsInTheLog() {
        openShop();
        cluster.terms = List.of(new PastTerm(1, 1, ImmutableMap.of("decided", 1L, "committed", 4L, "announced", 18L)));
        browser.open(endpoint.url(), 1400, 900);

        await("#terms", "decided in 1 ms, wrote to ZooKeeper in 4 ms, announced in 18 ms");
    }

    @Test
    void unevenLeadersGetARemark() {
        List<Integer> all = List.of(1, 2, 3);
        cluster.announce(
                all,
                IntStream.range(0, 112)
                        .mapToObj(number -> state("orders", number, 1, all, all))
                        .toList());
        browser.open(endpoint.url(), 1000, 900);

        await("#verdict", "Leaders are uneven: broker 1 leads 112 of 112 partitions, broker 3 leads 0.");
    }

    @Test
    void whatIsNotKnownYetIsNotShownAsNone() {
        cluster.hangs = true;
        browser.open(endpoint.url(), 1000, 900);

        await("#verdict", "The state of the cluster is not known yet.");
        for (String part : List.of("#brokers", "#topics", "#groups", "#transactions", "#changes")) {
            await(part, "Not known yet.");
        }

        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        await("#explanations", "Not known yet: the plan and the brokers’ marks; running reassignments.");
    }

    @Test
    void thePageSaysWhyTheNodeStandsBack() {
        cluster.findings = List.of(new Finding(
                "broker-too-old",
                Finding.Level.ERROR,
                "Broker 2 is too old.",
                Optional.empty(),
                List.of(2),
                "Upgrade it."));

        browser.open(endpoint.url(), 1600, 900);

        await("#findings .alarm", "Broker 2 is too old. Upgrade it.");
    }

    @Test
    void aFailoverThatNoControllerRecordsIsShownAsItWasAnnounced() {
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        cluster.elect(3);
        cluster.announce(List.of(1, 3), orders(1, 3));
        browser.open(endpoint.url(), 1000, 900);

        await("#failover-title", "Last failover");
        click("#timeline summary");
        await("#steps", "broker 3 is the controller");
        assertThat(browser.text("#failover")).contains("broker 2 is down", "all partitions have a leader");
    }

    @Test
    void theNewestIncidentIsDrawnAndAnOlderOneCanBeChosen() {
        openShop();
        long ms = System.currentTimeMillis() - 60_000;
        cluster.record(
                new Step(ms - 90_000, Stage.WOULD_ACT, 3, 1, 0, "it does not respond to nodes [1, 2]"),
                new Step(ms - 87_000, Stage.RESPONDS, 3, 1),
                new Step(ms, Stage.VERDICT, 2, 1, 0, "its connections closed"),
                new Step(ms + 20, Stage.ELECTED, 1, 2),
                new Step(ms + 60, Stage.LEADERS_MOVED, 1, 2, 4, ""),
                new Step(ms + 90, Stage.ANNOUNCED, 1, 2),
                new Step(ms + 4_000, Stage.UNCLEAN_START, 2, 2),
                new Step(ms + 5_000, Stage.IN_SYNC, 1, 2));
        browser.open(endpoint.url(), 1400, 900);
        await("#failover-outage", "4 partitions had no working leader for about 90 ms");
        await("#incidents", "about 90 ms");
        click("#timeline summary");
        assertReadable("incidents");

        click("#incidents [data-key='1'] button");
        await("#failover-title", "Incident 1: false alarm");
        await("#steps", "broker 3 responds again");

        cluster.die(7);
        await("#failover-title", "Incident 3: failure of node 7");
    }

    /** Returns an edge or the size of an element, in pixels. */
    private static double box(String selector, String property) {
        String script = "return document.querySelector(arguments[0]).getBoundingClientRect()[arguments[1]]";
        return ((Number) browser.driver().executeScript(script, selector, property)).doubleValue();
    }

    @Test
    void aHangIsShownFirstWithItsCauseAndWithTimesSinceTheFaultAndKeepsItsScaleAfterTheReturn() {
        openShop();
        cluster.operations = Optional.of(SampleOperations.justDied());
        announceShop(1, 3);
        long ms = System.currentTimeMillis();
        cluster.record(
                new Step(ms + 2_300, Stage.VERDICT, 2, 1, 0, "it does not respond to nodes [1, 3]"),
                new Step(ms + 2_380, Stage.LEADERS_MOVED, 1, 1, 22, ""),
                new Step(ms + 2_400, Stage.ANNOUNCED, 1, 1),
                new Outage(2, ms, OptionalLong.of(ms + 2_400), 22, 1));
        browser.open(endpoint.url(), 1280, 900);

        await("#verdict b", "Broker 2 is down.");
        await("#failover-outage", "22 partitions had no working leader for 2.4 s.");
        assertThat(browser.text("#lanes")).containsSubsequence("fault", "0 ms", "suspected", "2.3 s", "2.4 s");
        assertThat(browser.text("#failover")).doesNotContain("node", "100 ms", "no leader", "longest");
        assertThat(box("#whole", "bottom")).isLessThan(900);
        assertThat(box("#lanes .dead", "left")).isEqualTo(box("#lanes .waits", "left"));

        cluster.record(new Step(ms + 60_000, Stage.RESPONDS, 2, 1));
        cluster.announce(List.of(1, 2, 3), List.of());
        await("#verdict b", "Broker 2 is back.");
        cluster.record(new Step(ms + 61_000, Stage.IN_SYNC, 1, 1));
        await("#failover-facts", "the incident lasted");
        assertThat(box("#lanes .waits", "width")).isGreaterThan(10 * box("#whole .waits", "width"));
        await("#verdict b", "65 partitions under-replicated.");
    }

    @Test
    void anIncidentWithSeveralOutagesSaysThatItsHeadlineIsTheLongest() {
        long ms = System.currentTimeMillis();
        cluster.announce(List.of(1, 3), orders(1, 2, 3));
        cluster.record(
                new Step(ms, Stage.VERDICT, 2, 1, 0, "its connections closed"),
                new Outage(2, ms, OptionalLong.of(ms + 200), 17, 1),
                new Outage(2, ms + 300, OptionalLong.of(ms + 400), 1, 1));
        browser.open(endpoint.url(), 1280, 900);

        await("#failover-outage", "17 partitions had no working leader for 200 ms.");
        await("#failover-facts", "the longest of 2 such periods");
    }

    @Test
    void aFailoverIsShownBeforeALongerOutageThatJoinedItsIncidentLater() {
        long ms = System.currentTimeMillis() - 120_000;
        cluster.announce(List.of(1, 3), orders(1, 3));
        cluster.record(
                new Step(ms, Stage.VERDICT, 2, 1, 0, "its connections closed"),
                new Step(ms + 500, Stage.LEADERS_MOVED, 1, 1, 4, ""),
                new Step(ms + 586, Stage.ANNOUNCED, 1, 1),
                new Outage(2, ms, OptionalLong.of(ms + 586), 4, 1),
                new Step(ms + 60_000, Stage.STOPPING, 3, 1),
                new Outage(3, ms + 60_000, OptionalLong.of(ms + 87_700), 8, 1));
        browser.open(endpoint.url(), 1280, 900);

        await(
                "#failover-outage",
                "The failover took 586 ms; in a later outage, 8 partitions had no working leader for 27.7 s.");
        assertThat(browser.text("#incidents")).containsSubsequence("586 ms", "27.7 s");
        assertReadable("later-outage");
    }

    @Test
    void theReturnOfAnOnlyReplicaIsNoFailover() {
        long ms = System.currentTimeMillis() - 120_000;
        cluster.announce(List.of(1, 3), orders(1, 3));
        cluster.record(
                new Step(ms, Stage.VERDICT, 2, 1, 0, "its connections closed"),
                new Step(ms + 30_100, Stage.LEADERS_BACK, 1, 1, 4, ""),
                new Step(ms + 30_200, Stage.ANNOUNCED, 1, 1));
        browser.open(endpoint.url(), 1280, 900);

        await("#incidents", "Incident 1");
        assertThat(browser.text("#incidents td:nth-child(5)")).isEqualTo("none");
    }

    @Test
    void aKilledControllerIsDrawnAsTheControllerUntilItsFault() {
        long ms = System.currentTimeMillis();
        cluster.announce(List.of(1, 3), orders(1, 2, 3));
        cluster.record(
                new Step(ms, Stage.VERDICT, 2, 1, 0, "its connections closed"),
                new Step(ms + 50, Stage.ELECTED, 3, 2),
                new Step(ms + 200, Stage.ANNOUNCED, 3, 2));
        browser.open(endpoint.url(), 1280, 900);

        await("#lanes", "announced");
        assertThat(box("#lanes .rules", "left")).isLessThan(box("#lanes .dead", "left"));
    }

    @Test
    void aKilledControllerIsDrawnAsTheControllerBeforeItsIncidentIsRecorded() {
        cluster.elect(2);
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        cluster.elect(3);
        cluster.announce(List.of(1, 3), orders(1, 3));
        browser.open(endpoint.url(), 1280, 900);

        await("#lanes", "broker 2");
        assertThat(box("#lanes .rules", "left")).isLessThan(box("#lanes .dead", "left"));
    }

    @Test
    void theFirstScreenNamesRegentAndSaysWhenKafkaWouldHaveNoticed() {
        openShop();
        announceShop(1, 3);
        long ms = System.currentTimeMillis() - 25_000;
        cluster.record(
                new Step(ms, Stage.VERDICT, 2, 1, 0, "its connections closed"),
                new Step(ms + 50, Stage.ELECTED, 1, 2),
                new Step(ms + 150, Stage.LEADERS_MOVED, 1, 2, 22, ""),
                new Step(ms + 200, Stage.ANNOUNCED, 1, 2),
                new Step(ms + 18_207, Stage.SESSION_ENDED, 2, 1));
        browser.open(endpoint.url(), 1280, 900);

        await("#failover-session", "session of broker 2 ended after 18.2 s, which is when Kafka would have noticed.");
        assertThat(browser.text("h1")).startsWith("Regent");
        assertThat(browser.text("#whole")).containsSubsequence("session ended", "18.2 s");
        assertThat(box("#whole", "bottom")).isLessThan(900);
        assertReadable("session-ended");
    }

    @Test
    void aHiddenPageLearnsOfOtherPagesAndDatesTheSilenceFromItsFirstFailedRequest() {
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        browser.open(endpoint.url(), 1000, 900);
        await("#verdict", "healthy");
        browser.driver().executeScript("""
                Object.defineProperty(document, 'hidden', { value: true });
                let nowMs = Date.now();
                Date.now = () => nowMs += 60000;""");

        cluster.brokers.pages.put(2, "http://127.0.0.1:9602/");
        cluster.brokers.warnings.put(2, "two");
        await("#verdict", "1 warning");
        endpoint.close();

        await("#silent", "Try another page: broker 2");
        assertThat(browser.text("#silent")).containsPattern("since ([^.]+)\\. The data below is from (?!\\1)");
    }

    @Test
    void thePageOfADeadBrokerLinksToThePagesOfTheOthers() {
        cluster.brokers.pages.putAll(Map.of(2, "http://127.0.0.1:9602/", 3, "https://0.0.0.0:9603/", 4, "no URL"));
        cluster.brokers.warnings.putAll(Map.of(2, "two", 3, "three", 4, "four"));
        cluster.announce(List.of(1, 2, 3, 4), orders(1, 2, 3));
        browser.open(endpoint.url(), 1000, 900);
        await("#verdict", "3 warnings");

        endpoint.close();

        await("#silent", "has not responded");
        assertThat(browser.driver().findElements(By.cssSelector("#silent a")))
                .extracting(link -> link.getDomAttribute("href"))
                .containsExactlyInAnyOrder("http://127.0.0.1:9602/", "https://broker-3.example:9603/");
    }

    /** The nodes report an outage of ZooKeeper some seconds after its end, so it may get the higher number. */
    @Test
    void anEarlierOutageThatIsRecordedLateDoesNotReplaceTheLastFailover() {
        openShop();
        long ms = System.currentTimeMillis() - 60_000;
        cluster.record(
                new Step(ms, Stage.VERDICT, 2, 1, 0, "its connections closed"),
                new Step(ms + 20, Stage.ELECTED, 1, 2),
                new LostContact(1, ms - 9_000, ms - 3_000, 1));
        browser.open(endpoint.url(), 1400, 900);

        await("#incidents", "Incident 2");
        assertThat(browser.text("#failover-cause")).contains("Broker 2 is suspected");
    }

    @Test
    void itsNumbersAreThoseOfTheJson() {
        cluster.announce(List.of(1, 3), orders(1, 3));

        browser.open(endpoint.url(), 1000, 900);

        await("#facts", "2 of 3 brokers live");
        await("#facts", "12 partitions");
        await("#verdict", "12 partitions under-replicated");
        await("[data-broker='1']", "4 of 12 partitions");
        await("[data-broker='3']", "8 of 12 partitions");
        await("[data-broker='3']", "preferred for 4, stores 12");
        await("[data-broker='2']", "down");
        await("#topics", "12 under-replicated");
    }

    @Test
    void namesWithMarkupOrInvisibleCharactersAreVisibleText() {
        String name = "<img src=x onerror=document.title='run'><script>document.title='run'</script>&amp;";
        cluster.announce(
                List.of(1, 2),
                List.of(
                        state(name, 0, 2, List.of(2), List.of(1, 2)),
                        state(FakeBrokers.OFFSETS, 0, 1, List.of(1), List.of(1))));
        cluster.brokers.commit("a\u202Eb\n\u001b[31m&=", Map.of(new TopicPartition(name, 0), 0L));
        browser.open(endpoint.url() + "#/groups", 1000, 900);

        await("#groups", "a\\u{202E}b\\u{A}\\u{1B}[31m&=");
        click("#groups .opener");
        await("#groups .details", name + "-0");
        navigate("topics");
        await("#topics", name);
        await("#changes", name + "-0");
        click("#topics .opener");
        click("#topics .details .link");
        await("#story", "new partition");

        assertThat(browser.text("#story-title")).isEqualTo(name + "-0");
        assertThat(browser.driver().findElements(By.cssSelector("main img, main script, dialog img, dialog script")))
                .isEmpty();
        assertThat(browser.driver().getTitle()).isEqualTo("Regent a-cluster");
    }

    @Test
    void noRequestGoesElsewhereAndNothingIsBlocked() {
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        // What earlier tests have left open ends, and what they have logged is read.
        browser.driver().get("about:blank");
        browser.requests();
        browser.complaints();

        browser.open(endpoint.url(), 1000, 900);
        await("#verdict", "All partitions are healthy.");

        assertThat(browser.requests())
                .isNotEmpty()
                .allMatch(address -> address.startsWith(endpoint.url()) || address.startsWith("data:"));
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void openRowsAndTheFocusSurviveRefreshesAndAHistoryOpensByKeyboard() {
        openShop();
        browser.open(endpoint.url() + "#/topics", 400, 900);
        await("#topics", "orders");
        click("#topics-controls input");
        press(Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
        await("#topics .details", "partition 0");
        press(Keys.TAB);

        // The topic becomes the worst one, and moves to the top.
        cluster.announce(List.of(1, 2, 3), orders(1, 3));
        await("#topics tbody tr", "12 under-replicated");

        assertThat(browser.driver().switchTo().activeElement().getText()).isEqualTo("partition 0");
        press(Keys.ENTER);
        await("#story", "broker 2 is no longer in sync");
        assertThat(browser.brokenWords()).isEmpty();
        press(Keys.ESCAPE);
        assertThat(browser.driver().findElement(By.id("story")).isDisplayed()).isFalse();
        assertThat(browser.driver().switchTo().activeElement().getText()).isEqualTo("partition 0");
    }

    private static void press(Keys... keys) {
        new Actions(browser.driver()).sendKeys(keys).perform();
    }

    @Test
    void aLargeClusterIsFilteredAndPagedWithinASecond() {
        List<UpdateMetadataPartitionState> states =
                new ArrayList<>(partitions(FakeBrokers.OFFSETS, 50, List.of(1, 2, 3)));
        for (int topic = 0; topic < 2_000; topic++) {
            states.addAll(partitions("topic-" + topic, 100, List.of(1, 2, 3)));
        }
        cluster.announce(List.of(1, 2, 3), states);
        for (int group = 0; group < 1_000; group++) {
            cluster.brokers.commit("group-" + group, Map.of(new TopicPartition("topic-" + group, 0), 0L));
        }
        browser.open(endpoint.url() + "#/groups", 1000, 900);
        await("#facts", "200,050 partitions");
        await("#topics .pager", "1 to 20 of 2,001");
        await("#groups .pager", "1 to 20 of 1,000");

        click("#groups .pager button:last-child");
        await("#groups .pager", "21 to 40 of 1,000");
        navigate("topics");
        browser.driver().findElement(By.cssSelector("#topics-controls input")).sendKeys("topic-1999");
        await("#topics tbody tr", "topic-1999");
        click("#topics .opener");
        click("#topics .details .pager button:last-child");
        await("#topics .details .pager", "21 to 40 of 100");

        assertThat((Long) browser.driver().executeScript("return document.querySelectorAll('*').length"))
                .isLessThan(1_500);
        // The median, since a busy machine delays single responses.
        Map<?, ?> mediansMs = (Map<?, ?>) browser.driver().executeScript("""
                const byPath = Object.groupBy(performance.getEntriesByType('resource'), each => new URL(each.name).pathname);
                return Object.fromEntries(Object.entries(byPath).filter(([path]) => path.startsWith('/cluster')).map(([path, all]) =>
                  [path, Math.round(all.map(each => each.duration).sort((one, other) => one - other)[(all.length - 1) >> 1])]));""");
        System.out.println("Median response times in ms: " + mediansMs);
        assertThat(mediansMs.values()).hasSize(5).allMatch(ms -> (Long) ms < 1_000);
    }

    @Test
    void lateTransactionsComeFirstAndTheirIdsAreText() {
        long nowMs = System.currentTimeMillis();
        cluster.transactions = List.of(
                new OpenTransaction("patient", "Ongoing", nowMs - 90_000, 900_000, 1),
                new OpenTransaction("<img src=x>", "PrepareCommit", nowMs - 70_000, 60_000, 3));
        KafkaMetricsGroup replicas = new KafkaMetricsGroup("kafka.server", "ReplicaManager");
        replicas.newGauge("PartitionsWithLateTransactionsCount", () -> 3);
        try {
            browser.open(endpoint.url() + "#/groups", 1000, 900);

            await("#transactions", "2 open at this coordinator, 1 late");
            await("#transactions", "3 partitions of this broker with a late transaction");
            await("#late", "A transaction is late");
            assertThat(browser.text("#transactions tbody tr")).contains("<img src=x>", "PrepareCommit", ", late");
        } finally {
            replicas.removeMetric("PartitionsWithLateTransactionsCount");
        }

        cluster.transactions = List.of();
        await("#transactions", "0 open");
        assertThat(browser.text("#late")).isEmpty();
    }

    @Test
    void theAdviceForABrokerThatHasJustDiedIsToStartIt() {
        cluster.announce(List.of(1, 3), orders(1, 3));
        cluster.operations = Optional.of(SampleOperations.justDied());
        browser.open(endpoint.url(), 1000, 900);

        await("#healing-state", "Start broker 2 again");
        assertThat(browser.text("#healing")).doesNotContain("replication factor", "elsewhere");
    }

    @Test
    void healingThatIsDisabledHasNoCountdown() {
        cluster.announce(List.of(1, 3), orders(1, 3));
        cluster.operations = Optional.of(SampleOperations.justDied());
        browser.open(endpoint.url(), 1000, 900);

        await("#healing-state", "Healing is disabled");
        assertThat(browser.text("#healing-dead")).contains("broker 2").doesNotContain("due", "delay");
    }

    @Test
    void thePlanTheMarksAndHealingAreShownAsText() {
        cluster.announce(List.of(1, 3), orders(1, 3));
        cluster.operations = Optional.of(SampleOperations.state(true));
        cluster.reassignments = List.of(
                new Reassignment("orders", 0, List.of(3), List.of(1), 1, 1, List.of()),
                new Reassignment("orders", 7, List.of(3), List.of(1), 1, 1, List.of()));
        browser.open(endpoint.url() + "#/plan", 1000, 900);

        await(
                "#verdict",
                "12 partitions under-replicated. Broker 3 is in maintenance. Broker 1 is draining, 12 replicas left. A plan is running.");
        await("[data-broker='3']", "maintenance");
        await("[data-broker='1']", "draining, 12 left");
        await("#plan-progress", "1.5 GB of 6 GB");
        assertThat(browser.text("#plan-facts"))
                .contains("3 of 12 moves done", "48 MB/s", "limit 50 MB/s", "about 94 s left");
        assertThat(browser.text("#plan-running")).contains("orders-0", "250 MB of 500 MB", SampleOperations.OBSTACLE);
        assertThat(browser.text("#plan-waiting")).contains("6", "broker 3 receives 5 copies already");
        assertThat(browser.text("#plan-skipped")).contains("orders-9", "its topic was deleted");
        await("#healing-state", "For broker 2 it would create 12 replicas of 12 partitions elsewhere, with 6 GB.");
        await("#healing-dead", "healing is disabled");
        await("#reassignments", "orders-7");
        assertThat(browser.text("#reassignments")).doesNotContain("orders-0");
        assertThat(browser.driver().findElements(By.cssSelector("main img"))).isEmpty();

        cluster.operations = Optional.of(SampleOperations.state(false));
        await("#plan-state", "waits for a Regent controller");
        assertThat(browser.text("#plan-facts")).doesNotContain("left");
    }

    @Test
    void eachViewShowsItsOwnSectionsAndTheBackButtonReturns() {
        openShop();
        browser.open(endpoint.url(), 400, 900);
        await("#verdict", "healthy");
        assertThat(visibleHeadings()).contains("Brokers").doesNotContain("Topics", "Plan");

        navigate("topics");
        assertThat(visibleHeadings()).containsExactly("Topics");
        navigate("groups");
        navigate("plan");
        assertThat(browser.text("main")).contains("All partitions are healthy.", "There is no plan.");

        browser.driver().navigate().back();
        await("nav [aria-current]", "Groups");
        assertThat(visibleHeadings()).containsExactly("Consumer groups", "Transactions");
    }

    @Test
    void anAddedReplicaRaisesNoAlarmUntilItsDirectoryFails() {
        openShop();
        List<Integer> all = List.of(1, 2, 3, 4);
        UpdateMetadataPartitionState moving = state("orders", 0, 1, List.of(1, 2, 3), all);
        cluster.reassignments = List.of(new Reassignment("orders", 0, List.of(4), List.of(1), 1, 1, List.of()));
        cluster.announce(all, List.of(moving));
        browser.open(endpoint.url(), 1000, 900);

        await("#facts", "1 being copied");
        await("#topics [data-key=orders]", "healthy, 1 being copied");
        assertThat(browser.text("#verdict")).contains("All partitions are healthy.");

        cluster.announce(all, List.of(moving.duplicate().setOfflineReplicas(List.of(4))));
        await("#verdict", "1 partition under-replicated.");
        await("[data-broker='4']", "1 replica offline");
        await("#reassignments", "the log directory on broker 4 has failed");
    }

    @Test
    void anOldKafkaThatRefusesWritesIsNotCalledHealthy() {
        cluster.withUncappedMinIsr = Set.of(2);
        cluster.configure("single", Map.of("min.insync.replicas", "2"));
        cluster.announce(List.of(1, 2), List.of(state("single", 0, 2, List.of(2), List.of(2))));
        browser.open(endpoint.url(), 1000, 900);

        await("#verdict", "1 partition refuses writes with acks=all.");
        await("#topics", "1 refusing writes");
        assertThat(browser.text("#verdict")).doesNotContain("healthy", "under-replicated");
    }

    @Test
    void aStuckPlanIsAnAlarmWithAWayOutAndTheDeadBrokerComesFirst() {
        cluster.announce(List.of(1, 3), orders(1, 3));
        cluster.operations = Optional.of(SampleOperations.stuck());
        browser.open(endpoint.url(), 1000, 900);

        await("#verdict b:last-of-type", "The plan is stuck.");
        await("#brokers .card", "Broker 2 down");
        assertThat(browser.text("#plan")).contains("cannot finish without broker 2", "regent replicas cancel");
        assertThat(browser.text("main")).contains("12 replicas offline").doesNotContain("is running");
        assertReadable("stuck");
    }

    @Test
    void lowerRatesOfOtherClientsAreShownWithWhereTheyAreSet() {
        cluster.operations = Optional.of(SampleOperations.state(true));
        cluster.lowerRates = List.of(
                new ForeignRate(OptionalInt.of(1), 100_000),
                new ForeignRate(OptionalInt.of(3), 100_000),
                new ForeignRate(OptionalInt.empty(), 2_000_000));
        browser.open(endpoint.url(), 1000, 900);

        await("#plan-facts", "lowest limit 100 kB/s, not the plan’s 50 MB/s");
        assertThat(browser.text("#plan-notes")).contains("100 kB/s on brokers 1, 3", "2 MB/s as the cluster default");
    }
}
