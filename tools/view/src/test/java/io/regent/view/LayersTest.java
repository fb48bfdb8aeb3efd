package io.regent.view;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

@AnalyzeClasses(packages = "io.regent.view", importOptions = MainClasses.class)
class LayersTest {

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder("io.regent.view.metrics", "io.regent.view.cluster", "io.regent.view").check(classes);
    }
}
