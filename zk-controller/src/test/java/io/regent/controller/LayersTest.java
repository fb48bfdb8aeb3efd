package io.regent.controller;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.ExponentialBackoff;

/** The folders of this module are floors, and each uses only those below it. */
@AnalyzeClasses(packages = "io.regent.controller", importOptions = MainClasses.class)
class LayersTest {

    private static final String PORT = "io.regent.controller.port";
    private static final String STATUS = "io.regent.controller.status";
    private static final String LOOP = "io.regent.controller.loop..";
    private static final String ELECTION = "io.regent.controller.election";
    private static final String MEMBERSHIP = "io.regent.controller.membership";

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
                        "io.regent.controller.port",
                        "io.regent.controller.status",
                        "io.regent.controller.membership",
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
                        "io.regent.controller.zk.election",
                        "io.regent.controller.zk.store",
                        "io.regent.controller")
                .check(classes);
    }

    @ArchTest
    static final ArchRule ZOOKEEPER_KNOWS_NEITHER_THE_LINKS_NOR_THE_DETECTOR = noClasses()
            .that()
            .resideInAnyPackage("io.regent.controller.zk..")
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
            .resideInAnyPackage(PORT, STATUS, LOOP, ELECTION, MEMBERSHIP)
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "org.apache.zookeeper..",
                            "org.apache.curator..",
                            "io.regent.zk..",
                            "io.netty..",
                            "org.apache.kafka.common..")
                    .and(not(equivalentTo(ExponentialBackoff.class)))
                    .and(not(equivalentTo(ApiKeys.class))));

    @ArchTest
    static final ArchRule SOCKETS_AND_ZOOKEEPER_KNOW_THE_LOOP_BY_ITS_PORTS_ONLY = noClasses()
            .that()
            .resideInAnyPackage("..controller.link..", "..controller.detect..", "..controller.zk..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(LOOP, ELECTION, MEMBERSHIP);

    @ArchTest
    static final ArchRule MEMBERSHIP_AND_ELECTION_CALL_NO_PORT = noClasses()
            .that()
            .resideInAnyPackage(ELECTION, MEMBERSHIP)
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    ".*[.](LoopPorts|CoordinationStore|BrokerLink|PeerWatch|Timers|ControllerMetrics|TermHistory)");

    @ArchTest
    static final ArchRule MEMBERSHIP_AND_ELECTION_KEEP_NO_LISTENER = noFields()
            .that()
            .areDeclaredInClassesThat()
            .resideInAnyPackage(ELECTION, MEMBERSHIP)
            .should()
            .haveRawType(resideInAnyPackage("java.util.function", "java.util.concurrent")
                    .or(equivalentTo(Runnable.class)));

    /** A public method without a result could only be a second entrance. */
    @ArchTest
    static final ArchRule MEMBERSHIP_AND_ELECTION_HAVE_NO_PUBLIC_COMMAND = noMethods()
            .that()
            .areDeclaredInClassesThat()
            .resideInAnyPackage(ELECTION, MEMBERSHIP)
            .and()
            .arePublic()
            .should()
            .haveRawReturnType(void.class);

    @ArchTest
    static final ArchRule ONLY_CONTROLLER_NODE_HAS_THREADS_IN_THE_LOOP = noClasses()
            .that()
            .resideInAnyPackage(PORT, STATUS, LOOP, ELECTION, MEMBERSHIP)
            .should()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis");
}
