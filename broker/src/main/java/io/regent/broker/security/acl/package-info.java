/** The broker's authorizer: the built-in one over Kafka's ACL znodes, others by class name, and the audit of denials. */
package io.regent.broker.security.acl;
