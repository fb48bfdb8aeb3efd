package io.regent.broker.network.decode;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Admits the frames of one SASL login to Kafka's authenticator, which would parse any request and allocate by the counts that it declares.
 * Their order is the authenticator's concern. One thread at a time.
 */
public final class LoginFrames {
    /** Kerberos, the longest, takes five. The authenticator would respond to unsupported versions of ApiVersions without end. */
    public static final int MAX_FRAMES = 32;

    /** The first byte of a GSSAPI token, with which clients from before SaslHandshake begin. No api key begins with it. */
    private static final byte GSSAPI_TOKEN = 0x60;

    private int frames;
    /** Whether the mechanism's tokens arrive without request headers, so that no request is parsed. */
    private boolean bareTokens;

    /**
     * Leaves the frame's position alone.
     *
     * @throws InvalidRequestException if no login needs this frame; the message quotes nothing of it
     */
    public void check(ByteBuffer frame) {
        if (++frames > MAX_FRAMES) {
            throw new InvalidRequestException("the login takes more than " + MAX_FRAMES + " requests");
        }
        bareTokens |= frames == 1 && frame.hasRemaining() && frame.get(frame.position()) == GSSAPI_TOKEN;
        if (bareTokens) {
            return;
        }
        ByteBuffer in = frame.duplicate();
        RequestHeader header = headerOf(in);
        ApiKeys key = header.apiKey();
        if (key != ApiKeys.API_VERSIONS && key != ApiKeys.SASL_HANDSHAKE && key != ApiKeys.SASL_AUTHENTICATE) {
            throw new InvalidRequestException(
                    "the client sent a " + key.name + " request before it had logged in by SASL");
        }
        try {
            RequestSanityCheck.checkLoginBody(header, in);
        } catch (RuntimeException e) {
            throw new InvalidRequestException(
                    "the " + key.name + " request is malformed, or its version is not supported");
        }
        bareTokens = key == ApiKeys.SASL_HANDSHAKE && header.apiVersion() == 0;
    }

    private static RequestHeader headerOf(ByteBuffer in) {
        try {
            RequestSanityCheck.checkHeader(in);
            return RequestHeader.parse(in);
        } catch (RuntimeException e) {
            throw new InvalidRequestException("a frame is not a valid request");
        }
    }
}
