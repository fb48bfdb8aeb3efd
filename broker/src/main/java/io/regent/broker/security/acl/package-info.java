/**
 * This package starts the broker's authorizer and audits its denials. The built-in authorizer uses Kafka's ACL znodes.
 *
 * <p>Begin with {@code Authorizers} and {@code AclTable}.
 */
package io.regent.broker.security.acl;
