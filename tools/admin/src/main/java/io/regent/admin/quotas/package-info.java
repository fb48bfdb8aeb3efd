/**
 * This package reads and changes the quotas of users, client ids and addresses.
 *
 * <p>Begin with {@code Quotas}.
 */
package io.regent.admin.quotas;
