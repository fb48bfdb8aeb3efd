/**
 * This package decides who is alive. It runs on the loop's thread, and calls no port and no listener.
 *
 * <p>Begin with {@code Membership}, its only entrance. {@code DeathReports} judges closed connections, if need be by an
 * {@code Accusation}. {@code SilentNodes} judges missed heartbeats, and {@code Peers} holds the verdicts. Examples:
 * {@code scenarios/membership}.
 */
package io.regent.controller.membership;
