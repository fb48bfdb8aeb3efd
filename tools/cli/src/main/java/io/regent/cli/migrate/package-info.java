/**
 * This package defines {@code regent migrate}.
 *
 * <p>Begin with {@code ExportCommand} and {@code ApplyCommand}.
 */
package io.regent.cli.migrate;
