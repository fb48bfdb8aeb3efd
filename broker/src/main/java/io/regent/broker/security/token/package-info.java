/**
 * This package creates, renews and expires delegation tokens (KIP-48), and provides their login credentials.
 *
 * <p>Begin with {@code DelegationTokens}.
 */
package io.regent.broker.security.token;
