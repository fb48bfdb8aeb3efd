package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of a {@link DrillFile}, in the words of a command line. Immutable; any thread.
 *
 * @param number from 1
 * @param words without the comment; faults and options are in lower case
 */
record DrillLine(int number, List<String> words) {

    /** Quotes count at the start of a word, and after the = of an option. */
    private static final Pattern WORD = Pattern.compile(
            "(?<option>-[^\\s=]+=)?(?<quoted>\"[^\"]*\"|'[^']*')|\\S+", Pattern.UNICODE_CHARACTER_CLASS);

    /** Punctuation outside ASCII in the place of a quote or a hyphen. It would silently become part of a value. */
    private static final Pattern OTHER_PUNCTUATION = Pattern.compile("(?:-[^=]+=)?([\\p{P}&&\\P{ASCII}])");

    private static final Pattern OPTION = Pattern.compile("(-+\\p{Alpha}[^=]*)(=.*)?", Pattern.DOTALL);

    /** The options whose values are words of Regent's own. The parser ignores the case of enums itself. */
    private static final Set<String> WITH_KEYWORD = Set.of("--victim");

    /**
     * @param takesValue whether an option is followed by a value, which stays as it was typed
     * @throws CommandFailure if a quote is not closed, or a word begins with punctuation outside ASCII
     */
    static DrillLine parse(int number, String text, Predicate<String> takesValue) {
        List<String> words = new ArrayList<>();
        boolean isValue = false;
        for (Matcher found = WORD.matcher(text); found.find() && !isComment(found.group(), isValue); ) {
            String word = unquoted(found);
            if (isValue) {
                words.add(plainValue(words.getLast(), word));
            } else {
                words.add(plain(word, words.isEmpty()));
            }
            isValue = !isValue && takesValue.test(words.getLast());
        }
        return new DrillLine(number, List.copyOf(words));
    }

    /** An option's value may begin with the sign, as the name of a file may. */
    private static boolean isComment(String word, boolean isValue) {
        return isValue ? word.equals("#") : word.startsWith("#");
    }

    private static String unquoted(Matcher word) {
        String quoted = word.group("quoted");
        if (quoted != null) {
            return Objects.requireNonNullElse(word.group("option"), "") + quoted.substring(1, quoted.length() - 1);
        }
        if (word.group().startsWith("\"") || word.group().startsWith("'")) {
            throw new CommandFailure("the quote " + word.group().charAt(0) + " is not closed");
        }
        Matcher punctuation = OTHER_PUNCTUATION.matcher(word.group());
        if (punctuation.lookingAt()) {
            throw new CommandFailure(punctuation.group(1) + " is not a plain quote or hyphen; type it in ASCII");
        }
        return word.group();
    }

    private static String plain(String word, boolean isFirst) {
        Matcher option = OPTION.matcher(word);
        if (!option.matches()) {
            return isFirst ? keyword(word) : word;
        }
        String name = keyword(option.group(1));
        return option.group(2) == null ? name : name + plainValue(name, option.group(2));
    }

    private static String plainValue(String option, String value) {
        return WITH_KEYWORD.contains(option) ? keyword(value) : value;
    }

    private static String keyword(String word) {
        return word.toLowerCase(Locale.ROOT);
    }

    /** Whether it has options for the whole drill, and no fault. */
    boolean hasOnlyOptions() {
        return words.getFirst().startsWith("-");
    }

    /**
     * The word after an option, which is empty if there is none; nothing if the line lacks the option.
     *
     * @param spellings all names of the option
     */
    Optional<String> valueOf(List<String> spellings) {
        for (int i = 0; i < words.size(); i++) {
            String[] parts = words.get(i).split("=", 2);
            if (spellings.contains(parts[0])) {
                return Optional.of(parts.length > 1 ? parts[1] : i + 1 < words.size() ? words.get(i + 1) : "");
            }
        }
        return spellings.contains("--fault") && !hasOnlyOptions() ? Optional.of(words.getFirst()) : Optional.empty();
    }
}
