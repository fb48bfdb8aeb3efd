/**
 * This package serves the requests for ACLs and delegation tokens.
 *
 * <p>Begin with {@code AclsHandler} and {@code DelegationTokensHandler}.
 */
package io.regent.broker.api.security;
