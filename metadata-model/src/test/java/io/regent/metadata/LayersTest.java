package io.regent.metadata;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

/** The formats of znodes depend on the model, and the model not on them. */
@AnalyzeClasses(packages = "io.regent.metadata", importOptions = MainClasses.class)
class LayersTest {

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder("io.regent.metadata", "io.regent.metadata.znode").check(classes);
    }
}
