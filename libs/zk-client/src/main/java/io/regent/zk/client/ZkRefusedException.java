package io.regent.zk.client;

import java.io.IOException;

/**
 * There is no session for a known cause: no server runs, or the TLS handshake or the login has failed. The message
 * names the cause and what to check.
 */
public final class ZkRefusedException extends IOException {

    ZkRefusedException(String message) {
        super(message);
    }
}
