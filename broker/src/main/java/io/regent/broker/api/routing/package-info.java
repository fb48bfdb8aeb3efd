/**
 * This package checks each request against its authorization rule, and passes it to the handler of its API key.
 *
 * <p>Begin with {@code ApiRouter} and {@code Rule}.
 */
package io.regent.broker.api.routing;
