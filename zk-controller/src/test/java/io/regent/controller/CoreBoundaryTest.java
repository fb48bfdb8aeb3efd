package io.regent.controller;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.regent.testing.MainClasses;

/** The core depends on values only: no IO, threads, time or logger. */
@AnalyzeClasses(packages = "io.regent.controller", importOptions = MainClasses.class)
class CoreBoundaryTest {

    private static final String CORE = "io.regent.controller.core..";

    /** Planning can be slow, so no step of the controller may call it. */
    private static final DescribedPredicate<JavaClass> PLANNING =
            resideInAnyPackage("io.regent.controller.core.planner", "io.regent.controller.core.healing");

    private static final DescribedPredicate<JavaClass> VALUES = resideInAnyPackage(
            CORE,
            "io.regent.metadata..",
            "org.pcollections..",
            "java.lang..",
            "java.util",
            "java.util.function..",
            "java.util.regex..",
            "java.util.stream..");

    @ArchTest
    static final ArchRule THE_CORE_SEES_ONLY_VALUES = classes()
            .that()
            .resideInAPackage(CORE)
            .and(not(PLANNING))
            .should()
            .onlyDependOnClassesThat(VALUES.and(not(PLANNING)));

    @ArchTest
    static final ArchRule PLANNING_SEES_ONLY_VALUES_AND_GUAVA = classes()
            .that(PLANNING)
            .should()
            .onlyDependOnClassesThat(
                    VALUES.or(resideInAnyPackage("com.google.common.collect", "com.google.common.math")));

    @ArchTest
    static final ArchRule THE_CORE_KNOWS_NO_THREADS_CLOCKS_OR_CHANCE = noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java[.](lang[.](Thread|ThreadLocal)|util[.](Random|UUID))([$].+)?")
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
