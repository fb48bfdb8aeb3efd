package io.regent.testing;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The packages of a module in their order: each refers to those before it only. Immutable. */
public final class PackageOrder {

    private final List<String> packages;
    private final Map<String, String> packageByClass;

    /** @param packages by their full names, the one that knows no other first */
    public PackageOrder(String... packages) {
        this(List.of(packages), Map.of());
    }

    private PackageOrder(List<String> packages, Map<String, String> packageByClass) {
        this.packages = packages;
        this.packageByClass = packageByClass;
    }

    /** Counts top-level classes as part of another package. For classes whose names must stay, although they belong lower. */
    public PackageOrder countingAsPartOf(String packageName, Class<?>... classes) {
        Map<String, String> more = new HashMap<>(packageByClass);
        for (Class<?> each : classes) {
            more.put(each.getName(), packageName);
        }
        return new PackageOrder(packages, Map.copyOf(more));
    }

    /** @throws AssertionError naming each reference to a later package, and each package that has no place */
    public void check(JavaClasses classes) {
        TreeSet<String> violations = new TreeSet<>();
        for (JavaClass origin : classes) {
            int place = packages.indexOf(packageOf(origin));
            if (place < 0) {
                violations.add(origin.getPackageName() + " has no place in the order of packages");
                continue;
            }
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                String target = packageOf(dependency.getTargetClass());
                if (packages.indexOf(target) > place) {
                    violations.add(dependency.getDescription());
                }
            }
        }
        if (!violations.isEmpty()) {
            throw new AssertionError("References to a later package:\n" + String.join("\n", violations));
        }
    }

    private String packageOf(JavaClass type) {
        String topLevel = type.getBaseComponentType().getName().replaceFirst("\\$.*", "");
        return packageByClass.getOrDefault(topLevel, type.getPackageName());
    }
}
