package io.regent.lab.report;

/** What a bar means. Each has a class in the style sheets. */
public enum Colour {
    CONTROLLER("rules", "active controller"),
    SERVES("serves", "accepts writes"),
    WAITS("waits", "waiting for a write"),
    FAILED("dead", "failed or stopping"),
    RETURNS("returns", "starting and catching up");

    final String cssClass;
    final String meaning;

    Colour(String cssClass, String meaning) {
        this.cssClass = cssClass;
        this.meaning = meaning;
    }
}
