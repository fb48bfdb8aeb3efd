package io.regent.testing;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes public classes for a table in which each line has the name of a class and one of its supertypes or public
 * members.
 */
public final class Signatures {
    private Signatures() {}

    /** Returns the lines of those classes that are public, and of their public nested classes. */
    public static List<String> of(Class<?>... types) {
        List<String> lines = new ArrayList<>();
        for (Class<?> type : types) {
            if (Modifier.isPublic(type.getModifiers())) {
                members(type).forEach(member -> lines.add(type.getName() + " " + member));
                lines.addAll(of(type.getDeclaredClasses()));
            }
        }
        return lines.stream().sorted().toList();
    }

    /** Includes return types and checked exceptions, because callers are compiled against them. */
    private static List<String> members(Class<?> type) {
        return Stream.of(
                        Stream.ofNullable(type.getGenericSuperclass())
                                .filter(parent -> !parent.equals(Object.class))
                                .map(parent -> "extends " + parent.getTypeName()),
                        Arrays.stream(type.getGenericInterfaces()).map(each -> "implements " + each.getTypeName()),
                        Arrays.stream(type.getConstructors()).map(Constructor::toGenericString),
                        Arrays.stream(type.getMethods())
                                .filter(method -> !method.isSynthetic() && isOwn(method))
                                .map(Method::toGenericString),
                        Arrays.stream(type.getFields())
                                .filter(Signatures::isOwn)
                                .map(Signatures::describe))
                .flatMap(members -> members)
                .map(member -> member.replace(type.getName() + ".", "")
                        .replaceAll("\\b(public|final|synchronized) ", "")
                        .replaceAll("\\bjava\\.([a-z]+\\.)+", ""))
                .toList();
    }

    /** Members that are inherited from Java or Kafka vary with their versions. The supertype's line covers them. */
    private static boolean isOwn(Member member) {
        return member.getDeclaringClass().getName().startsWith("io.regent.");
    }

    /** Includes the value of a constant, because the compiler copies it into callers. */
    private static String describe(Field field) {
        try {
            return field.toGenericString() + (Modifier.isStatic(field.getModifiers()) ? " = " + field.get(null) : "");
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }
}
