/**
 * This package defines {@code regent user}.
 *
 * <p>Begin with {@code UserCommand}.
 */
package io.regent.cli.user;
