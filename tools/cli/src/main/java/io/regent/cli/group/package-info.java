/**
 * This package defines {@code regent group}.
 *
 * <p>Begin with {@code GroupCommand}.
 */
package io.regent.cli.group;
