package io.regent.broker.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;

/** The requests of a login, for tests that send them one by one. */
final class SaslRequests {
    private SaslRequests() {}

    static SaslHandshakeRequest handshake(String mechanism, int version) {
        return new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism(mechanism), (short) version);
    }

    static SaslAuthenticateRequest authenticate(String token, int version) {
        return new SaslAuthenticateRequest(
                new SaslAuthenticateRequestData().setAuthBytes(token.getBytes(UTF_8)), (short) version);
    }

    static String plainToken(String user) {
        return "\0" + user + "\0" + SecuredServer.PASSWORD;
    }

    static SaslAuthenticateResponse logIn(TestClient client, String user) throws IOException {
        client.call(handshake("PLAIN", 1), 0);
        return (SaslAuthenticateResponse) client.call(authenticate(plainToken(user), 2), 0);
    }
}
