package io.regent.lab;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.cli.cluster.ClusterOptions;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

/**
 * Code that starts nodes does not depend on commands, and groups of commands depend on each other in one direction
 * only.
 */
@AnalyzeClasses(packages = "io.regent.lab", importOptions = MainClasses.class)
class LayersTest {

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder(
                        "io.regent.lab.report",
                        "io.regent.lab.node",
                        "io.regent.lab.paired",
                        "io.regent.lab.group",
                        "io.regent.lab.drill.system",
                        "io.regent.lab.drill.fault",
                        "io.regent.lab.drill.transfer",
                        "io.regent.lab.drill.load",
                        "io.regent.lab.drill.application",
                        "io.regent.lab.drill.observe",
                        "io.regent.lab.drill.report",
                        "io.regent.lab.drill",
                        "io.regent.lab.bench.broker",
                        "io.regent.lab.bench",
                        "io.regent.lab.traffic.workload",
                        "io.regent.lab.traffic",
                        "io.regent.lab.compare",
                        "io.regent.lab.rehearsal",
                        "io.regent.lab.warmup",
                        "io.regent.lab")
                .check(classes);
    }

    @ArchTest
    static void usesTheCommandLineOnlyToDefineItsOwnCommands(JavaClasses classes) {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.regent.cli..")
                        .and(resideOutsideOfPackage("io.regent.cli.common"))
                        .and(not(type(ClusterOptions.class))))
                .check(classes);
    }
}
