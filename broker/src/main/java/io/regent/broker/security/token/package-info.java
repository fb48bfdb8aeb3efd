/** Delegation tokens (KIP-48): their lifetimes, their znodes, and the credentials with which they log in. */
package io.regent.broker.security.token;
