package io.regent.container;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import io.regent.admin.common.CommandFailure;
import io.regent.common.Printable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The arguments of one of Kafka's tools, read by the rules of their parser: {@code --name=value} and short forms of
 * names are allowed.
 */
final class ToolOptions {

    private final String tool;
    private final ListMultimap<String, String> given = LinkedListMultimap.create();
    private final List<String> parameters = new ArrayList<>();

    /**
     * @param withValue the options that are translated and take a value, separated by spaces
     * @param flags those that take none
     * @throws CommandFailure naming an option that is not translated
     */
    ToolOptions(String tool, List<String> arguments, String withValue, String flags) {
        this.tool = tool;
        List<String> known = Draft.words(withValue + " " + flags);
        for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
            String word = words.next();
            if (!word.startsWith("-")) {
                parameters.add(word);
                continue;
            }
            String[] parts = word.split("=", 2);
            String name = complete(parts[0], known);
            if (Draft.words(flags).contains(name)) {
                given.put(name, "");
            } else if (parts.length == 2 || words.hasNext()) {
                given.put(name, parts.length == 2 ? parts[1] : words.next());
            } else {
                throw failure(name + " needs a value");
            }
        }
    }

    private String complete(String typed, List<String> known) {
        List<String> matches = known.contains(typed)
                ? List.of(typed)
                : known.stream().filter(name -> name.startsWith(typed)).toList();
        if (matches.size() != 1) {
            throw failure("this image does not translate " + Printable.of(typed) + ", only " + String.join(", ", known)
                    + "; for more, use a container of Apache Kafka's image, whose tools work with Regent");
        }
        return matches.getFirst();
    }

    boolean has(String name) {
        return given.containsKey(name);
    }

    /** The value of an option that has these names. */
    Optional<String> value(String... names) {
        return Stream.of(names).flatMap(name -> given.get(name).stream()).findFirst();
    }

    List<String> values(String name) {
        return given.get(name);
    }

    String required(String name) {
        return value(name).orElseThrow(() -> failure(name + " is missing"));
    }

    /** The one of these flags that is given. */
    String action(String... flags) {
        List<String> actions = Stream.of(flags).filter(this::has).toList();
        if (actions.size() != 1) {
            throw failure("give exactly one of " + String.join(", ", flags));
        }
        return actions.getFirst();
    }

    /** These options, for a command of {@code regent} that has the same. */
    List<String> passed(String... names) {
        return Stream.of(names)
                .flatMap(name -> given.get(name).stream().map(value -> value.isEmpty() ? name : name + "=" + value))
                .toList();
    }

    List<String> parameters() {
        return parameters;
    }

    CommandFailure failure(String problem) {
        return new CommandFailure(tool + ": " + problem);
    }
}
