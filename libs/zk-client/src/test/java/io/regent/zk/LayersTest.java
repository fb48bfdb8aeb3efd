package io.regent.zk;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

/** Dependencies inside this module point one way. */
@AnalyzeClasses(packages = "io.regent.zk", importOptions = MainClasses.class)
class LayersTest {
    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder("io.regent.zk.client", "io.regent.zk.server", "io.regent.zk.store", "io.regent.zk.cluster")
                .check(classes);
    }
}
