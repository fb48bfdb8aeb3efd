/**
 * This package enforces the quotas of users, client ids and addresses.
 *
 * <p>Begin with {@code ClientQuotas} and {@code RateLimits}.
 */
package io.regent.broker.quota;
