package io.regent.view;

import static io.regent.view.FakeCluster.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.AdminEndpoint;
import io.regent.broker.BrokerInsight.Reassignment;
import io.regent.broker.txn.OpenTransaction;
import io.regent.controller.fitness.Finding;
import io.regent.testing.Browser;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** The live page in Chromium, over a cluster that the test plays. */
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
        endpoint = new HttpAdminEndpoint()
                .serve(
                        InetSocketAddress.createUnresolved("127.0.0.1", 0),
                        AdminEndpoint.Protection.NONE,
                        cluster.insight());
    }

    @AfterEach
    void stop() {
        endpoint.close();
    }

    private static void await(String selector, String text) {
        Awaitility.await(selector + " shows " + text)
                .atMost(SOON)
                .untilAsserted(() -> assertThat(browser.text(selector)).contains(text));
    }

    /** Twelve partitions on three brokers, led in turn. */
    private static List<UpdateMetadataPartitionState> orders(int... live) {
        List<Integer> ids = Arrays.stream(live).boxed().toList();
        List<UpdateMetadataPartitionState> states = new ArrayList<>();
        for (int partition = 0; partition < 12; partition++) {
            List<Integer> replicas = List.of(partition % 3 + 1, (partition + 1) % 3 + 1, (partition + 2) % 3 + 1);
            List<Integer> isr = replicas.stream().filter(ids::contains).toList();
            states.add(state("orders", partition, isr.getFirst(), isr, replicas));
        }
        return states;
    }

    @ParameterizedTest
    @CsvSource({"400, dark", "1400, light"})
    void everythingFitsIntoTheWindow(int width, String colours) {
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        cluster.announce(
                List.of(1, 2, 3),
                List.of(state("a-topic-with-a-very-long-name.".repeat(8), 0, 1, List.of(1), List.of(1, 2, 3))));
        cluster.reassignments =
                List.of(new Reassignment("orders", 1, List.of(3), List.of(1), 300_000_000, 700_000_000, List.of()));
        cluster.transactions = List.of(new OpenTransaction("payments-".repeat(9), "Ongoing", 1, 60_000, 3));
        cluster.operations = Optional.of(SampleOperations.state(true));
        cluster.die(2);
        cluster.elect(3);
        cluster.announce(List.of(1, 3), List.of());
        cluster.announce(List.of(1, 3), orders(1, 3));

        browser.prefer(colours);
        browser.open(endpoint.url(), width, 1800);
        await("#verdict", "Broker 3 is the controller. 13 partitions under-replicated.");
        await("#steps", "all partitions have a leader");
        await("#reassignments", "300 MB of 1 GB");
        await("#plan-running", "orders-0");

        browser.screenshot(SCREENSHOTS.resolve("live-" + width + "-" + colours + ".png"));
        assertThat(browser.layoutFaults()).isEmpty();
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
    void aDeathThatIsNoticedAfterTheFailoverDoesNotHideIt() {
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        cluster.elect(3);
        cluster.announce(List.of(1, 3), orders(1, 3));
        browser.open(endpoint.url(), 1000, 900);
        await("#steps", "broker 3 is the controller");

        cluster.die(2);

        await("#steps", "broker 2 is declared dead");
        assertThat(browser.text("#steps")).contains("broker 3 is the controller", "all partitions have a leader");
    }

    @Test
    void itsNumbersAreThoseOfTheJson() {
        cluster.announce(List.of(1, 3), orders(1, 3));

        browser.open(endpoint.url(), 1000, 900);

        await("#facts", "2 of 3 brokers live");
        await("#facts", "12 partitions");
        await("#verdict", "12 partitions under-replicated");
        await("[data-broker='1']", "leads 4, stores 12");
        await("[data-broker='3']", "leads 8, stores 12");
        await("[data-broker='2']", "down");
        await("#range", "1 to 12 of 12");
    }

    @Test
    void aTopicNamedLikeMarkupIsText() {
        String name = "<img src=x onerror=document.title='run'><script>document.title='run'</script>&amp;";
        cluster.announce(List.of(1, 2), List.of(state(name, 0, 2, List.of(2), List.of(1, 2))));

        browser.open(endpoint.url(), 1000, 900);

        await("#rows", name + "-0");
        await("#changes", name + "-0");
        browser.driver().findElement(By.cssSelector("#rows button")).click();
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
    void theStoryOfAPartitionOpensAndClosesByKeyboard() {
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        cluster.announce(List.of(1, 3), orders(1, 3));
        browser.open(endpoint.url(), 1000, 900);
        await("#rows", "orders-0");

        browser.driver().findElement(By.id("filter")).click();
        browser.driver().switchTo().activeElement().sendKeys("orders", Keys.TAB);
        browser.driver().switchTo().activeElement().sendKeys(Keys.TAB);
        assertThat(browser.driver().switchTo().activeElement().getText()).isEqualTo("orders-0");
        // The page is drawn again and again; the focus stays.
        cluster.announce(List.of(1, 2, 3), orders(1, 2, 3));
        await("#facts", "3 of 3 brokers live");
        browser.driver().switchTo().activeElement().sendKeys(Keys.ENTER);
        await("#story", "broker 2 is down");
        browser.driver().switchTo().activeElement().sendKeys(Keys.ESCAPE);

        assertThat(browser.driver().findElement(By.id("story")).isDisplayed()).isFalse();
    }

    @Test
    void aLargeClusterDoesNotFreezeThePage() {
        List<UpdateMetadataPartitionState> states = new ArrayList<>();
        for (int partition = 0; partition < 200_000; partition++) {
            states.add(state("topic-" + partition / 100, partition % 100, 1, List.of(1, 2), List.of(1, 2)));
        }
        cluster.announce(List.of(1, 2), states);
        browser.open(endpoint.url(), 1000, 900);
        await("#range", "1 to 50 of 200,000");

        browser.driver().findElement(By.id("filter")).sendKeys("topic-1999");
        await("#range", "1 to 50 of 100");
        browser.driver().findElement(By.id("on")).click();
        await("#range", "51 to 100 of 100");

        assertThat((Long) browser.driver().executeScript("return document.querySelectorAll('*').length"))
                .isLessThan(1_500);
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
            browser.open(endpoint.url(), 1000, 900);

            await("#open-count", "2 open at this coordinator, 1 late");
            await("#open-count", "3 partitions of this broker with a late transaction");
            await("#late", "A transaction is late");
            assertThat(browser.text("#transactions tr")).contains("<img src=x>", "PrepareCommit", ", late");
        } finally {
            replicas.removeMetric("PartitionsWithLateTransactionsCount");
        }

        cluster.transactions = List.of();
        await("#open-count", "0 open");
        assertThat(browser.driver().findElement(By.id("late")).isDisplayed()).isFalse();
    }

    @Test
    void thePlanTheMarksAndHealingAreShownAsText() {
        cluster.announce(List.of(1, 3), orders(1, 3));
        cluster.operations = Optional.of(SampleOperations.state(true));
        cluster.reassignments = List.of(
                new Reassignment("orders", 0, List.of(3), List.of(1), 1, 1, List.of()),
                new Reassignment("orders", 7, List.of(3), List.of(1), 1, 1, List.of()));
        browser.open(endpoint.url(), 1000, 900);

        await("#verdict", "Broker 3 is in maintenance. Broker 1 is drained. A plan is running.");
        await("[data-broker='3']", "maintenance");
        await("[data-broker='1']", "drained");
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
}
