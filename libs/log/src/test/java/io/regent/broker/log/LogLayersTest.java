package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

/** Dependencies between the packages of the log point one way, and its top package has only small cycles. */
@AnalyzeClasses(packages = "io.regent.broker.log", importOptions = MainClasses.class)
class LogLayersTest {
    /** The size of the cycle around {@code SegmentStore}. The classes of a cycle can only be read together. */
    private static final int MAX_CYCLE_CLASSES = 7;

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder(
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
                        "io.regent.broker.log.manager")
                .check(classes);
    }

    @ArchTest
    static void noCycleOfClassesInTheTopPackageIsLarge(JavaClasses classes) {
        MutableGraph<String> references =
                GraphBuilder.directed().allowsSelfLoops(true).build();
        for (JavaClass origin : classes.getPackage("io.regent.broker.log").getClasses()) {
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                references.putEdge(outermost(origin), outermost(dependency.getTargetClass()));
            }
        }

        for (String name : references.nodes()) {
            assertThat(Sets.intersection(
                            Graphs.reachableNodes(references, name),
                            Graphs.reachableNodes(Graphs.transpose(references), name)))
                    .as("the classes in a cycle with %s", name)
                    .hasSizeLessThanOrEqualTo(MAX_CYCLE_CLASSES);
        }
    }

    private static String outermost(JavaClass type) {
        return type.getEnclosingClass().map(LogLayersTest::outermost).orElse(type.getName());
    }
}
