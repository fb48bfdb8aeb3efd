/**
 * This package defines {@code regent health}.
 *
 * <p>Begin with {@code HealthCommand}.
 */
package io.regent.cli.health;
