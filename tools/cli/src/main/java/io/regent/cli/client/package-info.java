/**
 * This package holds the options and the output that the commands for a running cluster share.
 *
 * <p>Begin with {@code ClientOptions}.
 */
package io.regent.cli.client;
