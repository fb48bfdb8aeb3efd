/**
 * This package reads groups, their members and their lag.
 *
 * <p>Begin with {@code Groups}.
 */
package io.regent.admin.groups;
