package io.regent.broker.network.decode;

import com.google.common.base.Ascii;
import io.regent.broker.protocol.Kafka4Api;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;

/**
 * Admits the frames of one SASL login to Kafka's authenticator, which would parse any request and allocate by the
 * counts that it declares. Their order is the authenticator's concern. One thread at a time.
 */
public final class LoginFrames {
    /**
     * Kerberos, the longest, takes five. The authenticator would respond to unsupported versions of ApiVersions without
     * end.
     */
    public static final int MAX_FRAMES = 32;

    /**
     * The first byte of a GSSAPI token, with which clients from before SaslHandshake begin. No api key begins with it.
     */
    private static final byte GSSAPI_TOKEN = 0x60;

    /** How much of a first token is searched for the user, and how much of a client id is kept. */
    private static final int MAX_NAME_LENGTH = 512;

    /** The beginning of a first token, by RFC 5802. */
    private static final Pattern SCRAM_USER = Pattern.compile("n,[^,]*,(?:m=[^,]*,)?n=([^,]+),r=");

    /** The beginning of the token, by RFC 4616. */
    private static final Pattern PLAIN_USER = Pattern.compile("[^\\x00]*\\x00([^\\x00]+)\\x00");

    private String clientId = "";
    /** Null until the first token has arrived. */
    private Names names;

    private record Names(Optional<String> scram, Optional<String> plain) {}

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
            tokenReceived(frame);
            return;
        }
        ByteBuffer in = frame.duplicate();
        RequestHeader header = headerOf(in);
        ApiKeys key = header.apiKey();
        if (key != ApiKeys.API_VERSIONS && key != ApiKeys.SASL_HANDSHAKE && key != ApiKeys.SASL_AUTHENTICATE) {
            throw new InvalidRequestException(
                    "the client sent a " + Kafka4Api.nameOf(header) + " request before it had logged in by SASL");
        }
        try {
            RequestSanityCheck.checkLoginBody(header, in.duplicate());
            if (key == ApiKeys.SASL_AUTHENTICATE) {
                tokenReceived(ByteBuffer.wrap(SaslAuthenticateRequest.parse(in, header.apiVersion())
                        .data()
                        .authBytes()));
            }
        } catch (RuntimeException e) {
            throw new InvalidRequestException(
                    "the " + key.name + " request is malformed, or its version is not supported");
        }
        bareTokens = key == ApiKeys.SASL_HANDSHAKE && header.apiVersion() == 0;
        clientId = Ascii.truncate(Objects.toString(header.clientId(), ""), MAX_NAME_LENGTH, "");
    }

    private void tokenReceived(ByteBuffer token) {
        if (names == null) {
            CharSequence text = StandardCharsets.UTF_8.decode(
                    token.slice(token.position(), Math.min(token.remaining(), MAX_NAME_LENGTH)));
            names = new Names(
                    find(SCRAM_USER, text).map(name -> name.replace("=2C", ",").replace("=3D", "=")),
                    find(PLAIN_USER, text));
        }
    }

    private static Optional<String> find(Pattern user, CharSequence token) {
        Matcher matcher = user.matcher(token);
        return matcher.lookingAt() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /** Whether the mechanism's tokens have begun. The frames before them reach no plug-in. */
    public boolean hasTokens() {
        return names != null;
    }

    /** The user that a login by PLAIN or SCRAM claims to be. */
    public Optional<String> user() {
        return hasTokens() ? names.scram().or(names::plain) : Optional.empty();
    }

    public Optional<String> scramUser() {
        return hasTokens() ? names.scram() : Optional.empty();
    }

    public String clientId() {
        return clientId;
    }

    private static RequestHeader headerOf(ByteBuffer in) {
        try {
            RequestSanityCheck.checkHeader(in);
            return Kafka4Api.parseHeader(in);
        } catch (RuntimeException e) {
            throw new InvalidRequestException("a frame is not a valid request");
        }
    }
}
