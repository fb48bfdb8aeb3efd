package io.regent.local;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

@AnalyzeClasses(packages = "io.regent.local", importOptions = MainClasses.class)
class LayersTest {

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder(
                        "io.regent.local", "io.regent.local.process", "io.regent.local.node", "io.regent.local.cluster")
                .check(classes);
    }
}
