package io.regent.broker;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

/** Dependencies between the packages of the broker, including those of its log and its coordinators, point one way. */
@AnalyzeClasses(packages = "io.regent.broker", importOptions = MainClasses.class)
class LayersTest {

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder(
                        "io.regent.broker.metrics",
                        "io.regent.broker.protocol",
                        "io.regent.broker.log.batch",
                        "io.regent.broker.log.disk",
                        "io.regent.broker.log.segment",
                        "io.regent.broker.log.tail",
                        "io.regent.broker.log.files",
                        "io.regent.broker.log.verify",
                        "io.regent.broker.log",
                        "io.regent.broker.log.recovery",
                        "io.regent.broker.log.reader",
                        "io.regent.broker.log.scrub",
                        "io.regent.broker.log.repair",
                        "io.regent.broker.log.directory",
                        "io.regent.broker.log.cleaner",
                        "io.regent.broker.log.manager",
                        "io.regent.broker.standby",
                        "io.regent.broker.budget",
                        "io.regent.broker.timer",
                        "io.regent.broker.group.convert",
                        "io.regent.broker.group.port",
                        "io.regent.broker.group.settings",
                        "io.regent.broker.group.metrics",
                        "io.regent.broker.group.outline",
                        "io.regent.broker.group.message",
                        "io.regent.broker.group.records",
                        "io.regent.broker.group.topics",
                        "io.regent.broker.group.events",
                        "io.regent.broker.group",
                        "io.regent.broker.txn",
                        "io.regent.broker.config",
                        "io.regent.broker.metadata",
                        "io.regent.broker.health",
                        "io.regent.broker.lifecycle",
                        "io.regent.broker",
                        "io.regent.broker.plugin",
                        "io.regent.broker.security.sasl",
                        "io.regent.broker.security.tls",
                        "io.regent.broker.security.acl",
                        "io.regent.broker.security.token",
                        "io.regent.broker.client",
                        "io.regent.broker.replica",
                        "io.regent.broker.replica.fetcher",
                        "io.regent.broker.replica.repair",
                        "io.regent.broker.replica.serving",
                        "io.regent.broker.replica.control",
                        "io.regent.broker.coordination",
                        "io.regent.broker.network.transport",
                        "io.regent.broker.network.memory",
                        "io.regent.broker.network.decode",
                        "io.regent.broker.network.login",
                        "io.regent.broker.network.usage",
                        "io.regent.broker.network",
                        "io.regent.broker.quota",
                        "io.regent.broker.api.report",
                        "io.regent.broker.api.routing",
                        "io.regent.broker.api.controller",
                        "io.regent.broker.api.records.session",
                        "io.regent.broker.api.records",
                        "io.regent.broker.api.config",
                        "io.regent.broker.api.topic",
                        "io.regent.broker.api.group",
                        "io.regent.broker.api.txn",
                        "io.regent.broker.api.security",
                        "io.regent.broker.api",
                        "io.regent.broker.cluster",
                        "io.regent.broker.cluster.clock",
                        "io.regent.broker.cluster.join",
                        "io.regent.broker.cluster.store",
                        "io.regent.broker.cluster.registration",
                        "io.regent.broker.cluster.feed",
                        "io.regent.broker.cluster.insight",
                        "io.regent.broker.cluster.feature",
                        "io.regent.broker.cluster.controller",
                        "io.regent.broker.assembly")
                .check(classes.that(not(equivalentTo(BrokerServer.class))));
    }

    /** It stands above all packages, but its promised name keeps it beside the configuration that they use. */
    @ArchTest
    static final ArchRule NO_PART_KNOWS_THE_SERVER =
            noClasses().should().dependOnClassesThat(equivalentTo(BrokerServer.class));

    @ArchTest
    static final ArchRule ONLY_THE_WIRING_KNOWS_ZOOKEEPER_AND_THE_LINKS = noClasses()
            .that()
            .resideInAPackage("io.regent.broker..")
            .and()
            .resideOutsideOfPackages("io.regent.broker", "io.regent.broker.cluster..", "io.regent.broker.assembly")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.apache.zookeeper..",
                    "org.apache.curator..",
                    "io.regent.zk.client",
                    "io.regent.zk.cluster",
                    "io.regent.controller.zk..",
                    "io.regent.controller.link",
                    "io.regent.controller.detect");

    @ArchTest
    static final ArchRule ONLY_THE_NETWORK_KNOWS_NETTY = noClasses()
            .that()
            .resideInAPackage("io.regent.broker..")
            .and()
            .resideOutsideOfPackage("io.regent.broker.network..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule ONLY_THE_GROUPS_KNOW_KAFKA_4 = noClasses()
            .that()
            .resideOutsideOfPackage("io.regent.broker.group..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.regent.kafka4..");
}
