/**
 * This package has the commands for dynamic settings, log levels and the renewal of certificates.
 *
 * <p>Begin with {@code ConfigCommand}.
 */
package io.regent.cli.config;
