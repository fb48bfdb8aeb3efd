package io.regent.broker.security.sasl;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.util.concurrent.RateLimiter;
import java.io.IOException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.secured.AccessTokenValidator;
import org.apache.kafka.common.security.oauthbearer.internals.secured.CloseableVerificationKeyResolver;
import org.apache.kafka.common.security.oauthbearer.internals.secured.ValidateException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Kafka's validator of signed OAuth tokens, and decides as it does. Kafka's logs each refused token in full,
 * although that token may be valid elsewhere. Public, since Kafka instantiates it.
 */
public final class SignedTokenValidator extends OAuthBearerValidatorCallbackHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SignedTokenValidator.class);

    private static final int LINES_PER_SECOND = 2;
    private static final int MAX_REASON_CHARS = 1_000;

    private final RateLimiter lines = RateLimiter.create(LINES_PER_SECOND);
    private volatile AccessTokenValidator validator;

    /** Whether this is Kafka's class, under its present or its former name. */
    static boolean replaces(Class<?> named) {
        return OAuthBearerValidatorCallbackHandler.class.isAssignableFrom(named)
                && named.getName().startsWith(OAuthBearerValidatorCallbackHandler.class.getPackageName() + ".");
    }

    @Override
    public void init(CloseableVerificationKeyResolver keys, AccessTokenValidator configured) {
        super.init(keys, configured);
        validator = configured;
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerValidatorCallback login) {
                validate(login);
            } else {
                super.handle(new Callback[] {callback});
            }
        }
    }

    private void validate(OAuthBearerValidatorCallback login) {
        String token = login.tokenValue();
        try {
            login.token(validator.validate(token));
        } catch (ValidateException e) {
            login.error("invalid_token", null, null);
            if (lines.tryAcquire()) {
                String reason = Ascii.truncate(
                        String.valueOf(e.getMessage()).replace(token, "[hidden]"), MAX_REASON_CHARS, "...");
                LOG.info(
                        "Refusing an OAUTHBEARER token: {}",
                        CharMatcher.inRange(' ', '~').negate().replaceFrom(reason, '?'));
            }
        }
    }
}
