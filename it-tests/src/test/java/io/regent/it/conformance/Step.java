package io.regent.it.conformance;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One request of a script, in one version, to one broker. Immutable.
 *
 * @param title of the case that it belongs to
 * @param defaults fields that count where {@code fields} does not name them
 * @param clauses what follows the fields, by its first word
 */
record Step(
        String title, Api api, short version, int broker, String defaults, String fields, Map<String, String> clauses) {
    private static final Set<String> CLAUSES =
            Set.of("until", "keep", "ignore", "later", "collect", "unanswered", "as");

    Step {
        if (!CLAUSES.containsAll(clauses.keySet())) {
            throw new IllegalArgumentException(title + ": " + clauses.keySet() + " are not all among " + CLAUSES);
        }
    }

    /** The same request, to be sent once and only compared. */
    Step once() {
        return new Step(title, api, version, broker, defaults, fields, Maps.filterKeys(clauses, "ignore"::equals));
    }

    boolean has(String clause) {
        return clauses.containsKey(clause);
    }

    List<String> words(String clause) {
        return Splitter.on(' ').omitEmptyStrings().splitToList(clauses.getOrDefault(clause, ""));
    }

    /** The words of a clause such as {@code until leaderId=2 errorCode=0}. */
    Map<String, String> pairs(String clause) {
        return Splitter.on(' ').omitEmptyStrings().withKeyValueSeparator('=').split(clauses.getOrDefault(clause, ""));
    }

    @Override
    public String toString() {
        return "v" + version + " @" + broker + " " + fields;
    }
}
