package io.regent.testing;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.TreeSet;

/** The packages of a module in their order: each refers to those before it only. Immutable. */
public final class PackageOrder {

    private final List<String> packages;

    /** @param packages by their full names, the one that knows no other first */
    public PackageOrder(String... packages) {
        this.packages = List.of(packages);
    }

    /** @throws AssertionError naming each reference to a later package, and each package that has no place */
    public void check(JavaClasses classes) {
        TreeSet<String> violations = new TreeSet<>();
        for (JavaClass origin : classes) {
            int place = packages.indexOf(origin.getPackageName());
            if (place < 0) {
                violations.add(origin.getPackageName() + " has no place in the order of packages");
                continue;
            }
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                String target = dependency.getTargetClass().getPackageName();
                if (packages.indexOf(target) > place) {
                    violations.add(dependency.getDescription());
                }
            }
        }
        if (!violations.isEmpty()) {
            throw new AssertionError("References to a later package:\n" + String.join("\n", violations));
        }
    }
}
