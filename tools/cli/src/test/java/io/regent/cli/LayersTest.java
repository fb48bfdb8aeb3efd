package io.regent.cli;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

@AnalyzeClasses(packages = "io.regent.cli", importOptions = MainClasses.class)
class LayersTest {

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder(
                        "io.regent.cli.common",
                        "io.regent.cli.completion",
                        "io.regent.cli.cluster",
                        "io.regent.cli.check",
                        "io.regent.cli.client",
                        "io.regent.cli.topic",
                        "io.regent.cli.config",
                        "io.regent.cli.transaction",
                        "io.regent.cli.group",
                        "io.regent.cli.user",
                        "io.regent.cli.acl",
                        "io.regent.cli.quota",
                        "io.regent.cli.feature",
                        "io.regent.cli.disks",
                        "io.regent.cli.health",
                        "io.regent.cli.inventory",
                        "io.regent.cli.records",
                        "io.regent.cli.migrate",
                        "io.regent.cli.znodes",
                        "io.regent.cli.backup",
                        "io.regent.cli.dump",
                        "io.regent.cli.replicas",
                        "io.regent.cli.maintenance",
                        "io.regent.cli.incidents",
                        "io.regent.cli.controller",
                        "io.regent.cli")
                .check(classes);
    }
}
