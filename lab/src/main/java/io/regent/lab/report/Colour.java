package io.regent.lab.report;

/** What a bar means. Each is a class of the style sheets. */
public enum Colour {
    CONTROLLER("rules", "active controller"),
    SERVES("serves", "takes writes"),
    WAITS("waits", "waits for a write"),
    FAILED("dead", "failed or stopping"),
    RETURNS("returns", "starts and catches up");

    final String cssClass;
    final String meaning;

    Colour(String cssClass, String meaning) {
        this.cssClass = cssClass;
        this.meaning = meaning;
    }
}
