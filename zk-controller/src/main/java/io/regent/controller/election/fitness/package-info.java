/**
 * This package judges whether a node can serve the brokers of a cluster. It is pure, and both a running node and
 * {@code regent check} use it.
 *
 * <p>Begin with {@code Fitness}, which takes a {@code BrokerSurvey} of each broker and returns a {@code Finding} for
 * each problem.
 */
package io.regent.controller.election.fitness;
