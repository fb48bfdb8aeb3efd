/**
 * This package holds the options that many commands share, and explains mistakes in a command line.
 *
 * <p>Begin with {@code UnitOptions} and {@code Mistakes}.
 */
package io.regent.cli.common;
