/**
 * This package defines {@code regent produce} and {@code regent consume}, with their formats.
 *
 * <p>Begin with {@code ProduceCommand} and {@code ConsumeCommand}.
 */
package io.regent.cli.records;
