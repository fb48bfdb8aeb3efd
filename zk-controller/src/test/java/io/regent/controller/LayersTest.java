package io.regent.controller;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;
import org.apache.kafka.common.utils.ExponentialBackoff;

/**
 * Dependencies inside this module have one direction: ZooKeeper, broker channels and failure detector depend on the
 * loop, and the loop on the core.
 */
@AnalyzeClasses(packages = "io.regent.controller", importOptions = MainClasses.class)
class LayersTest {

    private static final String LOOP = "io.regent.controller.loop..";
    private static final String ELECTION = "io.regent.controller.election";
    private static final String VERDICT = "io.regent.controller.detect.verdict";

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder(
                        "io.regent.controller.core.event",
                        "io.regent.controller.core.decision",
                        "io.regent.controller.core.leadership",
                        "io.regent.controller.core.topic",
                        "io.regent.controller.core.reassignment",
                        "io.regent.controller.core.plan",
                        "io.regent.controller.core.cluster",
                        "io.regent.controller.core",
                        "io.regent.controller.core.planner",
                        "io.regent.controller.core.healing",
                        "io.regent.controller.core.incident",
                        "io.regent.controller.election.fitness",
                        "io.regent.controller.loop.port",
                        "io.regent.controller.loop.state",
                        "io.regent.controller.loop.status",
                        "io.regent.controller.detect.verdict",
                        "io.regent.controller.election",
                        "io.regent.controller.loop",
                        "io.regent.controller.link.transport",
                        "io.regent.controller.detect.history",
                        "io.regent.controller.detect",
                        "io.regent.controller.link",
                        "io.regent.controller.zk.cache",
                        "io.regent.controller.zk.shared",
                        "io.regent.controller.zk.registry",
                        "io.regent.controller.zk.healing",
                        "io.regent.controller.election.znode",
                        "io.regent.controller.zk.store")
                .check(classes);
    }

    @ArchTest
    static final ArchRule ZOOKEEPER_KNOWS_NEITHER_THE_LINKS_NOR_THE_DETECTOR = noClasses()
            .that()
            .resideInAnyPackage("io.regent.controller.zk..", "io.regent.controller.election.znode")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.regent.controller.link.transport", "io.regent.controller.link", "io.regent.controller.detect");

    @ArchTest
    static final ArchRule THE_LINKS_DO_NOT_KNOW_THE_DETECTOR = noClasses()
            .that()
            .resideInAPackage("io.regent.controller.link")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.regent.controller.detect");

    @ArchTest
    static final ArchRule THE_LOOP_KNOWS_NEITHER_ZOOKEEPER_NOR_THE_NETWORK = noClasses()
            .that()
            .resideInAnyPackage(LOOP, ELECTION, VERDICT)
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "org.apache.zookeeper..",
                            "org.apache.curator..",
                            "io.regent.zk..",
                            "io.netty..",
                            "org.apache.kafka.common..")
                    .and(not(equivalentTo(ExponentialBackoff.class))));

    @ArchTest
    static final ArchRule ONLY_CONTROLLER_NODE_HAS_THREADS_IN_THE_LOOP = noClasses()
            .that()
            .resideInAnyPackage(LOOP, ELECTION, VERDICT)
            .and()
            .haveNameNotMatching(".*ControllerNode.*")
            .should()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis");
}
