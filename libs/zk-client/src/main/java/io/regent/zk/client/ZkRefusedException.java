package io.regent.zk.client;

import java.io.IOException;

/**
 * ZooKeeper is running, but the TLS handshake or the login has failed. The message names the cause and the keys to
 * check.
 */
public final class ZkRefusedException extends IOException {

    ZkRefusedException(String message) {
        super(message);
    }
}
