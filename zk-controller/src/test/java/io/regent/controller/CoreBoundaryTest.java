package io.regent.controller;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.regent.testing.MainClasses;
import java.util.Random;
import java.util.UUID;

/** The core depends on values only: no IO, threads, time or logger. */
@AnalyzeClasses(packages = "io.regent.controller", importOptions = MainClasses.class)
class CoreBoundaryTest {

    private static final String CORE = "io.regent.controller";
    private static final String EVENT = CORE + ".event";
    private static final String DECISION = CORE + ".decision";

    @ArchTest
    static final ArchRule THE_CORE_SEES_ONLY_VALUES = classes()
            .that()
            .resideInAnyPackage(CORE, EVENT, DECISION)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    CORE,
                    EVENT,
                    DECISION,
                    "io.regent.metadata..",
                    "org.pcollections..",
                    "java.lang..",
                    "java.util",
                    "java.util.function..",
                    "java.util.regex..",
                    "java.util.stream..");

    @ArchTest
    static final ArchRule THE_CORE_KNOWS_NO_THREADS_CLOCKS_OR_CHANCE = noClasses()
            .that()
            .resideInAnyPackage(CORE, EVENT, DECISION)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Thread.class, ThreadLocal.class, Random.class, UUID.class)
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.util.Timer")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Math.class, "random");
}
