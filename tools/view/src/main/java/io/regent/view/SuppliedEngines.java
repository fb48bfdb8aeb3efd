package io.regent.view;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Lets the JDK's HTTPS server, which wants one fixed {@link SSLContext}, use the broker's engines and so its renewed
 * certificates.
 */
final class SuppliedEngines extends HttpsConfigurator {
    private final Supplier<SSLEngine> engines;

    SuppliedEngines(Supplier<SSLEngine> engines) {
        super(new SSLContext(new EnginesOnly(engines), null, "TLS") {});
        this.engines = engines;
    }

    /**
     * Without this, the server would replace the configured protocols, ciphers and client authentication by the JDK's
     * defaults.
     */
    @Override
    public void configure(HttpsParameters parameters) {
        parameters.setSSLParameters(engines.get().getSSLParameters());
    }

    /** The server only asks for engines. */
    private static final class EnginesOnly extends SSLContextSpi {
        private final Supplier<SSLEngine> engines;

        EnginesOnly(Supplier<SSLEngine> engines) {
            this.engines = engines;
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return engines.get();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return engines.get();
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            throw new UnsupportedOperationException();
        }
    }
}
