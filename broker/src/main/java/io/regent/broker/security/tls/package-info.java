/** Key stores and trust stores, and the TLS engines made from them. */
package io.regent.broker.security.tls;
