/** Requests for ACLs and delegation tokens. */
package io.regent.broker.api.security;
