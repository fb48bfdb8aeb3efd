/**
 * This package decides whether brokers can be stopped, and whether they have recovered.
 *
 * <p>Begin with {@code StopVerdict}.
 */
package io.regent.admin.maintenance;
