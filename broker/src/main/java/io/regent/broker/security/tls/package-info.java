/**
 * This package loads, checks and renews key stores and trust stores, and creates TLS engines from them.
 *
 * <p>Begin with {@code TlsContext} and {@code CertificateChecks}.
 */
package io.regent.broker.security.tls;
