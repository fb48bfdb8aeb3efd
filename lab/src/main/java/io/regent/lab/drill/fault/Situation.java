package io.regent.lab.drill.fault;

/**
 * A cluster just before a fault.
 *
 * @param rules how soon it notices what has failed
 * @param victimIsController whether the fault hits the active controller
 * @param round how often this fault has happened, this time included
 */
public record Situation(FailureRules rules, boolean victimIsController, int round) {}
