/**
 * This package defines {@code regent migrate}.
 *
 * <p>Begin with {@code ExportCommand} and {@code MigrateApplyCommand}.
 */
package io.regent.cli.migrate;
