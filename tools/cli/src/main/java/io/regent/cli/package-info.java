/**
 * This package contains the entry point of the {@code regent} command, and the commands that run servers.
 *
 * <p>Begin with {@code Main}, {@code RegentCommand} and {@code BrokerCommand}.
 */
package io.regent.cli;
