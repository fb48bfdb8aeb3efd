package io.regent.cli.replicas;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds signs that a valid regular expression selects other topics than its author meant. Pure. */
final class PatternDoubts {
    /** Without groups, classes and escapes of bars, the text between two bars is an expression of its own. */
    private static final Pattern SIMPLE = Pattern.compile("\\^?\\(?((?:[\\w.*+|\\s-]|\\\\[.dw])+)\\)?\\$?");

    private PatternDoubts() {}

    static List<String> of(String option, String regex, Set<String> topics) {
        Matcher simple = SIMPLE.matcher(regex);
        if (!simple.matches()) {
            return List.of();
        }
        Predicate<String> isMatched = Pattern.compile(regex).asMatchPredicate();
        List<String> doubts = new ArrayList<>();
        for (String part : Splitter.on('|').split(simple.group(1))) {
            String start = "In " + option + ", '" + part + "' ";
            String asInShell = part.replaceAll("(?<![.])(?<!\\\\[dw])\\*", ".*");
            Optional<String> missed = topics.stream()
                    .filter(Pattern.compile(asInShell).asMatchPredicate().and(isMatched.negate()))
                    .min(Comparator.naturalOrder());
            if (missed.isPresent()) {
                doubts.add(start + "does not match " + missed.get() + "; for that, write '" + asInShell + "'.");
            } else if (topics.stream().noneMatch(Pattern.compile(part).asMatchPredicate())) {
                doubts.add(start + "matches no topic.");
            }
        }
        return List.copyOf(doubts);
    }
}
