/**
 * This package reads the log directories of a running broker, and moves replicas between them.
 *
 * <p>Begin with {@code DiskPlanner}.
 */
package io.regent.admin.logdirs;
