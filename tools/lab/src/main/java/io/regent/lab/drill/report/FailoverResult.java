package io.regent.lab.drill.report;

/** The result of one system's drill, with the system's name in tables. */
public record FailoverResult(String name, DrillResult drill) {}
