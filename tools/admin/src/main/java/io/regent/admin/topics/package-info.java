/**
 * This package describes topics and changes to them, selects partitions, and reads their ranges of offsets.
 *
 * <p>Begin with {@code Selection}.
 */
package io.regent.admin.topics;
