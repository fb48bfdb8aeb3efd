package io.regent.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds where Java reads an entry of a properties file differently from what its author probably meant. No message
 * quotes a value, since any key of a plug-in may hold a secret. Used once, by one thread.
 */
final class PropertySurprises {

    private static final Pattern PASSWORD_KEY = Pattern.compile("(?i)password|secret|master\\.key");
    private static final Pattern REGEX_KEY =
            Pattern.compile("(?:rules|include|exclude|(?:white|black)list|pattern|regex)$");

    /** Values in which an escaped line break or tab is intended. */
    private static final Pattern MULTI_LINE_KEY =
            Pattern.compile("(?:\\.key|\\.chain|\\.certificates|jaas\\.config|rules)$");

    /** A string of JAAS may hold escaped quotes and backslashes, and the file doubles each backslash once more. */
    private static final Pattern QUOTED = Pattern.compile("\"(?:\\\\{4}|\\\\{2}\"|[^\"])*+\"");

    private static final Pattern COMMENT = Pattern.compile("\\s(?:#|//\\s)");
    private static final Pattern IN_QUOTES = Pattern.compile("([\"']).*\\1", Pattern.DOTALL);
    private static final Pattern HOME = Pattern.compile("(?:^|,|\")\\s*+~[\\w-]*+(?:[/,]|$)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)", Pattern.DOTALL);

    /** Escapes that programs write, or that mean the character itself to their author too. */
    private static final String USUAL_ESCAPES = "\\\n:= #!\"'u";

    private static final Pattern BLANK_AFTER_BACKSLASH = Pattern.compile("(?<!\\\\)\\\\[ \t]++\\z");

    /** A continuation that begins like a key of Kafka or ZooKeeper. Parts of a distinguished name follow a comma. */
    private static final Pattern SWALLOWED_KEY = Pattern.compile(
            "\\\\\n\\s*+([a-z][\\w-]*+(?:\\.[\\w-]++)++|listeners|(?<!,\\\\\n\\s{0,80})[a-z]++[A-Z][A-Za-z]++)\\s*+=[ \t]*+[^=\\\\\\s]");

    private static final Pattern VARIABLE = Pattern.compile(
            "\\$\\{(\\w[^:}]*+)[^}]*+}|\\$\\(\\w|\\$[A-Z][A-Z\\d_]++\\b|(?<!\\w)\\$[A-Za-z]|%[A-Z_]{2,}+%");

    /** A secret may contain any character, so only one that is nothing but a variable counts. */
    private static final Pattern VARIABLE_AS_SECRET =
            Pattern.compile("(?:^|\")(?:\\$\\{(\\w[^:}]*+)[^}]*+}|\\$[A-Z][A-Z_]++)(?:$|\")");

    private static final Pattern UTF_8_OR_NO_BREAK_SPACE =
            Pattern.compile("[\u00c2-\u00df][\u0080-\u00bf]|[\u00e0-\u00f4][\u0080-\u00bf]{2}|\u00a0");

    private final PropertyLine line;
    private final String key;
    private final String typed;
    private final String value;
    private final List<String> found = new ArrayList<>();

    private PropertySurprises(PropertyLine line, String key, String value) {
        this.line = line;
        this.key = key;
        this.typed = line.afterKey();
        this.value = value.strip();
    }

    /**
     * Each message names the key.
     *
     * @param value as Java reads it
     * @param providers the names in {@code config.providers}, whose variables are replaced
     */
    static List<String> of(PropertyLine line, String key, String value, Set<String> providers) {
        PropertySurprises surprises = new PropertySurprises(line, key, value);
        surprises.checkText();
        surprises.checkBackslashes();
        surprises.checkExpansions(providers);
        return surprises.found;
    }

    private void checkText() {
        addIf(
                has(COMMENT, QUOTED.matcher(typed).replaceAll("\"\"")),
                "includes the comment after it; put the comment on a line of its own");
        addIf(IN_QUOTES.matcher(value).matches(), "includes the quotes around it; remove them");
        if (has(UTF_8_OR_NO_BREAK_SPACE, line.text())) {
            found.add(key + " has a no-break space or a character in UTF-8, which is garbled since the file is read as"
                    + " ISO 8859-1; type it in ASCII, or as a \\uXXXX escape");
        }
    }

    private void checkBackslashes() {
        addIf(
                ESCAPE.matcher(typed)
                        .results()
                        .anyMatch(escape -> !isIntended(escape.group(1).charAt(0))),
                "loses a backslash, which begins an escape such as \\t for a tab; write each backslash twice, or / in a path");
        addIf(
                has(BLANK_AFTER_BACKSLASH, typed),
                "does not continue on the next line, since a blank follows the backslash; remove the blank");
        Matcher swallowed = SWALLOWED_KEY.matcher(typed);
        // The options of a JAAS entry look like keys, up to the semicolon that ends it.
        if (isJaas() ? findAfterSemicolon(swallowed) : swallowed.find()) {
            found.add("the value of " + key + " includes the line with " + swallowed.group(1)
                    + ", since the line before it ends with a backslash; remove the backslash, or write it twice");
        }
    }

    private boolean findAfterSemicolon(Matcher swallowed) {
        while (swallowed.find()) {
            if (typed.substring(0, swallowed.start()).stripTrailing().endsWith(";")) {
                return true;
            }
        }
        return false;
    }

    private boolean isIntended(char escaped) {
        return USUAL_ESCAPES.indexOf(escaped) >= 0
                || ("nrt".indexOf(escaped) >= 0 && has(MULTI_LINE_KEY, key))
                || (!Character.isLetterOrDigit(escaped) && has(REGEX_KEY, key));
    }

    private void checkExpansions(Set<String> providers) {
        boolean isPassword = has(PASSWORD_KEY, key);
        addIf(
                !isPassword && has(HOME, value),
                "has a ~, which is not replaced by the home directory; write the full path");
        Pattern variable = isPassword || isJaas() ? VARIABLE_AS_SECRET : VARIABLE;
        addIf(
                !has(REGEX_KEY, key)
                        && variable.matcher(value)
                                .results()
                                .anyMatch(each -> each.group(1) == null || !providers.contains(each.group(1))),
                "has a variable, which is not replaced; write its value");
    }

    private boolean isJaas() {
        return key.endsWith("jaas.config");
    }

    private static boolean has(Pattern pattern, String text) {
        return pattern.matcher(text).find();
    }

    private void addIf(boolean condition, String what) {
        if (condition) {
            found.add("the value of " + key + " " + what);
        }
    }
}
