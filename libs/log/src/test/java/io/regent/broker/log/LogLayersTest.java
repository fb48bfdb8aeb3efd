package io.regent.broker.log;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.regent.testing.MainClasses;
import io.regent.testing.PackageOrder;

/** Dependencies between the packages of the log point one way. */
@AnalyzeClasses(packages = "io.regent.broker.log", importOptions = MainClasses.class)
class LogLayersTest {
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
}
