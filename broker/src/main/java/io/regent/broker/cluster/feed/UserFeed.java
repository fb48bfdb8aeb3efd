package io.regent.broker.cluster.feed;

import io.regent.metadata.znode.ConfigZnode;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.utils.Sanitizer;
import org.apache.kafka.security.CredentialProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies what is under {@code /config/users}: quotas, and the SCRAM credentials that logins use. */
record UserFeed(ClientQuotaFeed quotas, CredentialProvider credentials) implements EntityConfigCache.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(UserFeed.class);

    @Override
    public Optional<Set<String>> names() {
        return Optional.empty();
    }

    @Override
    public void configured(String entity, Map<String, String> config) {
        if (!entity.equals(ConfigZnode.DEFAULT_ENTITY) && !entity.contains("/")) {
            applyCredentials(entity, config);
        }
        quotas.configured(entity, config);
    }

    private void applyCredentials(String sanitizedUser, Map<String, String> config) {
        Properties valid = new Properties();
        for (String mechanism : ScramMechanism.mechanismNames()) {
            String credential = config.get(mechanism);
            if (credential != null && isValid(credential)) {
                valid.setProperty(mechanism, credential);
            } else if (credential != null) {
                LOG.error(
                        "Cannot parse the {} credential of user {}. The user cannot log in with it until it is set again",
                        mechanism,
                        sanitizedUser);
            }
        }
        credentials.updateCredentials(Sanitizer.desanitize(sanitizedUser), valid);
    }

    /** The parser's exception is not passed on, since its message contains the credential. */
    private static boolean isValid(String credential) {
        try {
            var _ = ScramCredentialUtils.credentialFromString(credential);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
