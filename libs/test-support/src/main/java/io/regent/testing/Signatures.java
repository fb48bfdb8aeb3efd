package io.regent.testing;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares public classes with a table in which each line has the name of a class and one of its supertypes or public
 * members.
 */
public final class Signatures {
    private Signatures() {}

    /** The lines of the table that no longer hold. */
    public static List<String> missing(List<String> table) throws ClassNotFoundException {
        List<String> missing = new ArrayList<>();
        for (String line : table) {
            String[] words = line.split(" ", 2);
            Class<?> type = Class.forName(words[0]);
            if (!Modifier.isPublic(type.getModifiers()) || !members(type).contains(words[1])) {
                missing.add(line);
            }
        }
        return missing;
    }

    /** Includes return types and checked exceptions, because callers are compiled against them. */
    private static List<String> members(Class<?> type) {
        return Stream.of(
                        Stream.of("extends " + type.getGenericSuperclass().getTypeName()),
                        Arrays.stream(type.getGenericInterfaces()).map(each -> "implements " + each.getTypeName()),
                        Arrays.stream(type.getConstructors()).map(Constructor::toGenericString),
                        Arrays.stream(type.getMethods())
                                .filter(method -> !method.isSynthetic())
                                .map(Method::toGenericString),
                        Arrays.stream(type.getFields()).map(Signatures::describe))
                .flatMap(members -> members)
                .map(member -> member.replace(type.getName() + ".", "")
                        .replaceAll("\\b(public|final|synchronized) ", "")
                        .replaceAll("\\bjava\\.([a-z]+\\.)+", ""))
                .toList();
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
