/**
 * This package reads and changes the dynamic settings of brokers and groups, and the brokers' log levels.
 *
 * <p>Begin with {@code Reconfiguration}.
 */
package io.regent.admin.config;
