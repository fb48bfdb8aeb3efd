package io.regent.broker.group.message;

import io.regent.kafka4.common.protocol.Errors;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits the regular expression of a subscription before RE2/J compiles it. That library expands counted repetitions,
 * so three nested ones can fill any heap, and it recurses into groups. RE2/J itself reports syntax errors.
 */
final class RegexLimits {
    /**
     * The most elements of an expression with its repetitions expanded. No request can reach this limit without
     * repetitions.
     */
    static final int MAX_SIZE = 100_000;

    static final int MAX_DEPTH = 200;

    private static final String CHARACTER = "(?:\\\\x(?:\\{\\w*+}|..)|\\\\[0-7]{1,3}|\\\\?.)";
    private static final String NAMED_CLASS = "\\\\[pP](?:\\{\\^?\\w*+}|.)|\\\\[dDsSwW]";
    private static final String CLASS_ITEM =
            "(?:\\[:\\^?[a-z]++:]|" + NAMED_CLASS + "|" + CHARACTER + "(?:-(?!])" + CHARACTER + ")?)";

    /**
     * The elements of RE2's syntax. A parenthesis that is escaped, quoted or in a class neither opens nor closes a
     * group.
     */
    private static final Pattern TOKEN = Pattern.compile(
            String.join(
                    "|",
                    "(?<nothing>\\\\Q\\\\E|\\(\\?[-imsU]*+\\))",
                    "\\\\Q(?<quoted>.*?)(?:\\\\E|\\z)",
                    "\\{(?:\\d{1,4},)?(?<count>\\d{1,4}),?}",
                    "\\[\\^?" + CLASS_ITEM + "(?:(?!])" + CLASS_ITEM + ")*+]?",
                    NAMED_CLASS,
                    CHARACTER),
            Pattern.DOTALL);

    private RegexLimits() {}

    /** Throws Kafka 4's exception for INVALID_REGULAR_EXPRESSION if the expression exceeds a limit. */
    static void check(String regex) {
        Deque<Long> groupStarts = new ArrayDeque<>();
        long size = 0;
        // The size before the element that a repetition would apply to.
        long operandStart = 0;
        Matcher token = TOKEN.matcher(regex);
        while (token.find()) {
            if (token.group("count") != null) {
                size = operandStart + (size - operandStart) * Math.max(1, Integer.parseInt(token.group("count")));
            } else if (token.group("nothing") == null) {
                switch (token.group()) {
                    case "(" -> groupStarts.push(size);
                    case ")" -> operandStart = groupStarts.isEmpty() ? size : groupStarts.pop();
                    case "*", "+", "?" -> {}
                    default -> operandStart = size;
                }
                size += token.group("quoted") == null
                        ? 1
                        : token.group("quoted").length();
            }
            require(
                    size <= MAX_SIZE,
                    "SubscribedTopicRegex has too many counted repetitions. Use * or + instead of {n,m}.");
            require(
                    groupStarts.size() <= MAX_DEPTH,
                    "SubscribedTopicRegex has more than " + MAX_DEPTH + " nested groups.");
        }
    }

    private static void require(boolean valid, String message) {
        if (!valid) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception(message);
        }
    }
}
