package io.regent.testkit;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

/**
 * The API and the brokers run in different class loaders, so both may refer only to the types that pass between them.
 */
@AnalyzeClasses(packages = "io.regent.testkit", importOptions = MainClasses.class)
class LayersTest {

    @ArchTest
    static void eachPackageRefersToThoseBeforeItOnly(JavaClasses classes) {
        new PackageOrder("io.regent.testkit.internal", "io.regent.testkit.internal.brokers", "io.regent.testkit")
                .check(classes);
    }

    @ArchTest
    static final ArchRule THE_API_NEEDS_NONE_OF_THE_BROKERS_LIBRARIES = classes()
            .that()
            .resideInAnyPackage("io.regent.testkit", "io.regent.testkit.internal")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.regent.testkit", "io.regent.testkit.internal", "java..", "org.junit..", "org.slf4j..");
}
