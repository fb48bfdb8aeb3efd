package io.regent.view.cluster;

import java.util.Map;

/**
 * Which partitions and changes a client wants to see.
 *
 * @param filter text in the names of the topics; "" for all
 * @param troubled leaves out healthy partitions
 * @param offset how many partitions to skip
 * @param limit how many partitions to show at most
 */
public record ClusterQuery(String filter, boolean troubled, int offset, int limit) {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 10_000;

    /**
     * Reads the parameters of a request.
     *
     * @throws IllegalArgumentException naming the parameter that cannot be used
     */
    public static ClusterQuery of(Map<String, String> parameters) {
        String troubled = parameters.getOrDefault("troubled", "false");
        if (!troubled.equals("true") && !troubled.equals("false")) {
            throw new IllegalArgumentException("troubled must be true or false, not " + troubled);
        }
        return new ClusterQuery(
                parameters.getOrDefault("filter", ""),
                troubled.equals("true"),
                number(parameters, "offset", 0, Integer.MAX_VALUE),
                number(parameters, "limit", DEFAULT_LIMIT, MAX_LIMIT));
    }

    /** @throws IllegalArgumentException when it is not a number from 0 to {@code max} */
    public static int number(Map<String, String> parameters, String name, int absent, int max) {
        String text = parameters.get(name);
        if (text == null) {
            return absent;
        }
        try {
            int number = Integer.parseInt(text);
            if (number >= 0 && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " must be a number, not " + text, e);
        }
        throw new IllegalArgumentException(name + " must be from 0 to " + max + ", not " + text);
    }
}
