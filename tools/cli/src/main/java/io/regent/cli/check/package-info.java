/**
 * This package defines {@code regent check}.
 *
 * <p>Begin with {@code CheckCommand}.
 */
package io.regent.cli.check;
