package io.regent.metadata.znode;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A parsed JSON object whose fields are read by name, each with a check of its type and an error that names it. For
 * znodes that are read rarely; {@link JsonFieldReader} is faster. Immutable.
 */
final class Tree {
    private final String path;
    private final Map<String, Object> values;

    private Tree(String path, Map<String, Object> values) {
        this.path = path;
        this.values = values;
    }

    /** @throws BadZnodeException also if the field {@code version} is another one */
    static Tree read(String path, byte[] data, int version) throws BadZnodeException {
        Tree tree = Json.read(path, data, json -> parseObject(path, json));
        if (tree.integer("version") != version) {
            throw new BadZnodeException(
                    path, "it has format " + tree.integer("version") + ", and this node knows only " + version);
        }
        return tree;
    }

    private static Tree parseObject(String path, JsonParser json) throws IOException, BadZnodeException {
        JsonFieldReader fields = new JsonFieldReader(path, json);
        Map<String, Object> values = new HashMap<>();
        while (fields.next()) {
            values.put(fields.name(), parseValue(path, json));
        }
        return new Tree(path, values);
    }

    private static Object parseValue(String path, JsonParser json) throws IOException, BadZnodeException {
        return switch (json.currentToken()) {
            case START_OBJECT -> parseObject(path, json);
            case START_ARRAY -> {
                List<Object> elements = new ArrayList<>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    elements.add(parseValue(path, json));
                }
                yield elements;
            }
            case VALUE_STRING -> json.getText();
            case VALUE_NUMBER_INT -> json.getLongValue();
            default -> json.currentToken();
        };
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    String text(String name) throws BadZnodeException {
        return as(String.class, name, values.get(name), "a string");
    }

    Optional<String> optionalText(String name) throws BadZnodeException {
        return has(name) ? Optional.of(text(name)) : Optional.empty();
    }

    /** Not negative. */
    long number(String name) throws BadZnodeException {
        return number(name, values.get(name), Long.MAX_VALUE);
    }

    OptionalLong optionalNumber(String name) throws BadZnodeException {
        return has(name) ? OptionalLong.of(number(name)) : OptionalLong.empty();
    }

    /** Not negative. */
    int integer(String name) throws BadZnodeException {
        return (int) number(name, values.get(name), Integer.MAX_VALUE);
    }

    /** The constant whose name is the field's text in upper case. */
    <E extends Enum<E>> E constant(String name, Class<E> type) throws BadZnodeException {
        return parsed(name, text -> Enum.valueOf(type, text.toUpperCase(Locale.ROOT)));
    }

    /** @param parser throws {@link IllegalArgumentException} for an invalid text */
    <T> T parsed(String name, Function<String, T> parser) throws BadZnodeException {
        try {
            return parser.apply(text(name));
        } catch (IllegalArgumentException e) {
            throw bad(name, "has the invalid value '" + text(name) + "'");
        }
    }

    /** The fields {@code topic} and {@code partition}. */
    PartitionId partition() throws BadZnodeException {
        return new PartitionId(text("topic"), integer("partition"));
    }

    /** Not empty, and without duplicates. */
    Replicas replicas(String name) throws BadZnodeException {
        Replicas replicas = Replicas.of(integers(name));
        if (replicas.isEmpty() || replicas.hasDuplicates()) {
            throw bad(name, "is empty or names a broker twice: " + replicas);
        }
        return replicas;
    }

    SortedSet<Integer> ids(String name) throws BadZnodeException {
        return new TreeSet<>(integers(name));
    }

    private List<Integer> integers(String name) throws BadZnodeException {
        List<Integer> integers = new ArrayList<>();
        for (Long each : list(Long.class, name, "an array of integers")) {
            integers.add((int) number(name, each, Integer.MAX_VALUE));
        }
        return integers;
    }

    List<String> texts(String name) throws BadZnodeException {
        return list(String.class, name, "an array of strings");
    }

    boolean flag(String name) throws BadZnodeException {
        if (values.get(name) instanceof JsonToken token && token.isBoolean()) {
            return token == JsonToken.VALUE_TRUE;
        }
        throw bad(name, "is neither true nor false");
    }

    /** False if the field is missing. */
    boolean optionalFlag(String name) throws BadZnodeException {
        return has(name) && flag(name);
    }

    Tree object(String name) throws BadZnodeException {
        return as(Tree.class, name, values.get(name), "an object");
    }

    List<Tree> objects(String name) throws BadZnodeException {
        return list(Tree.class, name, "an array of objects");
    }

    private <T> List<T> list(Class<T> type, String name, String expected) throws BadZnodeException {
        List<?> elements = as(List.class, name, values.get(name), expected);
        List<T> list = new ArrayList<>();
        for (Object element : elements) {
            list.add(as(type, name, element, expected));
        }
        return list;
    }

    private long number(String name, Object value, long highest) throws BadZnodeException {
        long number = as(Long.class, name, value, "an integer");
        if (number < 0 || number > highest) {
            throw bad(name, "is " + number + ", which is not between 0 and " + highest);
        }
        return number;
    }

    private <T> T as(Class<T> type, String name, Object value, String expected) throws BadZnodeException {
        if (!type.isInstance(value)) {
            throw bad(name, value == null ? "is missing" : "is not " + expected);
        }
        return type.cast(value);
    }

    BadZnodeException bad(String name, String what) {
        return new BadZnodeException(path, "'" + name + "' " + what);
    }
}
