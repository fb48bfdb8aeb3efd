package io.regent.admin;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

@AnalyzeClasses(packages = "io.regent.admin", importOptions = MainClasses.class)
class LayersTest {

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder(
                        "io.regent.admin.common",
                        "io.regent.admin.output",
                        "io.regent.admin.disk",
                        "io.regent.admin.dump",
                        "io.regent.admin.connect",
                        "io.regent.admin.reading",
                        "io.regent.admin.check",
                        "io.regent.admin.topics",
                        "io.regent.admin.transactions",
                        "io.regent.admin.groups",
                        "io.regent.admin.health",
                        "io.regent.admin.operations",
                        "io.regent.admin.inventory",
                        "io.regent.admin.config",
                        "io.regent.admin.users",
                        "io.regent.admin.silences",
                        "io.regent.admin.acls",
                        "io.regent.admin.quotas",
                        "io.regent.admin.logdirs",
                        "io.regent.admin.maintenance",
                        "io.regent.admin.controller",
                        "io.regent.admin.backup",
                        "io.regent.admin.replicas")
                .check(classes);
    }
}
