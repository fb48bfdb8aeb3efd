/**
 * This package holds the settings of groups, and loads the assignors that they name.
 *
 * <p>Begin with {@code GroupSettings}.
 */
package io.regent.broker.group.settings;
