package io.regent.view;

import com.google.common.util.concurrent.RateLimiter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.config.types.Password;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** HTTP basic authentication (RFC 7617) for a fixed list of users. Without users it admits everyone. Any thread. */
final class BasicLogin {
    static final String CHALLENGE = "Basic realm=\"Regent\", charset=\"UTF-8\"";

    private static final Logger LOG = LoggerFactory.getLogger(BasicLogin.class);
    private static final String SCHEME = "Basic ";
    private static final double WARNINGS_PER_SECOND = 0.1;

    /** Each user's name:password in Base64, as a client sends it. */
    private final List<byte[]> credentials;

    private final RateLimiter warnings = RateLimiter.create(WARNINGS_PER_SECOND);

    /** @param users each as name:password */
    BasicLogin(List<Password> users) {
        this.credentials = users.stream()
                .map(user -> Base64.getEncoder().encode(user.value().getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    /** @param header the request's Authorization header; null if it has none, like a browser's first request */
    boolean admits(String header, InetSocketAddress peer) {
        if (credentials.isEmpty()) {
            return true;
        }
        if (header == null) {
            return false;
        }
        boolean known = header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                && isKnown(header.substring(SCHEME.length()).strip().getBytes(StandardCharsets.UTF_8));
        if (!known && warnings.tryAcquire()) {
            // The name is left out, since people type passwords into its field.
            LOG.warn(
                    "The admin endpoint refused a login from {}: the user or the password is not in regent.admin.users",
                    peer.getAddress().getHostAddress());
        }
        return known;
    }

    private boolean isKnown(byte[] sent) {
        return credentials.stream().anyMatch(each -> MessageDigest.isEqual(sent, each));
    }
}
