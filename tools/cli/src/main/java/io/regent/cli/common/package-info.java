/**
 * This package holds code that several commands share: error reporting, tables, units, child processes and client
 * settings.
 *
 * <p>Begin with {@code CommandFailure}, {@code Processes} and {@code ClientSettings}.
 */
package io.regent.cli.common;
