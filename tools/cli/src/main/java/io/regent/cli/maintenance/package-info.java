/**
 * This package implements {@code regent maintenance}, which checks whether brokers can be stopped, and moves their
 * leaders away and back.
 *
 * <p>Begin with {@code EnterCommand}, {@code LeaveCommand} and {@code StopVerdict}.
 */
package io.regent.cli.maintenance;
