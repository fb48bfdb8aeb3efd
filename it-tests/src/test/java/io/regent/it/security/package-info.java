/** Clusters with TLS, logins and ACLs. */
package io.regent.it.security;
