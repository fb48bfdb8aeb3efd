package io.regent.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Launches the static classes below, as a build launches the classes of a project. */
@Tag("thorough")
class SharedClusterTest {
    private static final String LAUNCHED_HERE = "runs only when the enclosing test launches it";
    private static final Set<RegentCluster> SEEN = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void forgetEarlierClusters() {
        SEEN.clear();
    }

    @Test
    void classesGetOneClusterWithAllItsBrokersUntilTheRunEnds() {
        try (LauncherSession run = newRun()) {
            // One at a time, as Surefire does with several forks.
            execute(run, LeavesFaults.class);
            execute(run, NeedsAllBrokers.class);
            assertThat(SEEN)
                    .singleElement()
                    .satisfies(cluster -> assertThat(cluster.controllerId()).isPositive());
        }
        assertThatThrownBy(SEEN.iterator().next()::bootstrapServers).hasMessage("the cluster is closed");
    }

    @Test
    void parallelClassesNeitherRestartNorCloseWhatAnotherStillUses() {
        try (LauncherSession run = newRun()) {
            execute(run, Slow.class, Quick.class);
        }
        assertThat(SEEN)
                .hasSize(2)
                .allSatisfy(
                        cluster -> assertThatThrownBy(cluster::bootstrapServers).hasMessage("the cluster is closed"));
    }

    private static LauncherSession newRun() {
        return LauncherFactory.openSession(LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .build());
    }

    /** Runs the classes in parallel. Each has one test. */
    private static void execute(LauncherSession run, Class<?>... classes) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        run.getLauncher()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(Stream.of(classes)
                                        .map(DiscoverySelectors::selectClass)
                                        .toList())
                                .configurationParameters(Map.of(
                                        "junit.jupiter.conditions.deactivate",
                                        "org.junit.*DisabledCondition",
                                        "junit.jupiter.execution.parallel.enabled",
                                        "true",
                                        "junit.jupiter.execution.parallel.mode.classes.default",
                                        "concurrent",
                                        "junit.jupiter.execution.parallel.config.strategy",
                                        "fixed",
                                        "junit.jupiter.execution.parallel.config.fixed.parallelism",
                                        "3"))
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        assertThat(summary.getFailures())
                .map(TestExecutionSummary.Failure::getException)
                .isEmpty();
        assertThat(summary.getTestsSucceededCount()).isEqualTo(classes.length);
    }

    @Disabled(LAUNCHED_HERE)
    static class LeavesFaults {
        @RegisterExtension
        static final RegentExtension REGENT = RegentExtension.shared();

        @Test
        void leavesOneBrokerDeadAndOneHangingAndClosesTheCluster(RegentCluster cluster) {
            SEEN.add(cluster);
            cluster.kill(1);
            cluster.hang(2);
            cluster.close();
        }
    }

    @Disabled(LAUNCHED_HERE)
    static class NeedsAllBrokers {
        @RegisterExtension
        static final RegentExtension REGENT =
                RegentExtension.shared(RegentCluster.builder().brokers(3));

        @Test
        void allBrokersRun(RegentCluster cluster) {
            SEEN.add(cluster);
            for (int id : List.of(1, 2, 3)) {
                assertThatThrownBy(() -> cluster.start(id)).hasMessageContaining("already running");
            }
        }
    }

    /** Its subclasses overlap: the quick one begins after the slow one has killed a broker, and ends first. */
    abstract static class Overlapping {
        static final CountDownLatch KILLED = new CountDownLatch(1);
        static final CountDownLatch QUICK_ENDED = new CountDownLatch(1);

        @Order(1)
        @RegisterExtension
        static final BeforeAllCallback BEFORE = context -> {
            if (context.getRequiredTestClass() == Quick.class) {
                assertThat(KILLED.await(1, TimeUnit.MINUTES)).isTrue();
            }
        };

        @Order(1)
        @RegisterExtension
        static final AfterAllCallback AFTER = context -> QUICK_ENDED.countDown();

        @RegisterExtension
        static final RegentExtension SHARED =
                RegentExtension.shared(RegentCluster.builder().brokers(1));

        @RegisterExtension
        static final RegentExtension OWN =
                new RegentExtension(RegentCluster.builder().brokers(1));
    }

    @Disabled(LAUNCHED_HERE)
    static class Slow extends Overlapping {
        @Test
        void findsBothClustersAsItLeftThem() throws InterruptedException {
            List<RegentCluster> clusters = List.of(SHARED.cluster(), OWN.cluster());
            SEEN.addAll(clusters);
            clusters.forEach(cluster -> cluster.kill(1));
            KILLED.countDown();

            assertThat(QUICK_ENDED.await(1, TimeUnit.MINUTES)).isTrue();

            assertThat(clusters)
                    .allSatisfy(
                            cluster -> assertThatThrownBy(() -> cluster.kill(1)).hasMessage("broker 1 is down"));
        }
    }

    @Disabled(LAUNCHED_HERE)
    static class Quick extends Overlapping {
        @Test
        void getsTheSameClusters() {
            assertThat(SEEN).containsExactlyInAnyOrder(SHARED.cluster(), OWN.cluster());
        }
    }
}
