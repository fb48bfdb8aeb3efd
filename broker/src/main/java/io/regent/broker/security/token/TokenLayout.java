package io.regent.broker.security.token;

import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.DelegationTokenZnode;
import io.regent.zk.store.ZnodeLayout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Sanitizer;
import org.apache.kafka.common.utils.SecurityUtils;
import org.apache.kafka.common.utils.Utils;

/** The znodes under {@code /delegation_token}: one for each token, by its id. */
public final class TokenLayout implements ZnodeLayout<String, Token> {
    @Override
    public Map<String, Function<String, String>> parents() {
        return Map.of(DelegationTokenZnode.PARENT, Function.identity());
    }

    @Override
    public List<String> notificationParents() {
        return List.of(DelegationTokenZnode.CHANGES_PARENT);
    }

    @Override
    public String path(String id) {
        return DelegationTokenZnode.path(id);
    }

    @Override
    public byte[] encode(Token token) {
        return DelegationTokenZnode.encode(new DelegationTokenZnode.Content(
                token.id(),
                sanitized(token.owner()),
                sanitized(token.requester()),
                token.renewers().stream().map(TokenLayout::sanitized).toList(),
                new DelegationTokenZnode.Lifetime(token.issueMs(), token.expiryMs(), token.maxMs())));
    }

    @Override
    public Optional<Token> decode(String id, byte[] data) throws BadZnodeException {
        DelegationTokenZnode.Content token = DelegationTokenZnode.decode(id, data);
        if (!token.tokenId().equals(id)) {
            throw new BadZnodeException(path(id), "it contains the id of another token");
        }
        try {
            return Optional.of(new Token(
                    id,
                    principal(token.owner()),
                    principal(token.requester()),
                    token.renewers().stream().map(TokenLayout::principal).toList(),
                    token.lifetime().issueMs(),
                    token.lifetime().expiryMs(),
                    token.lifetime().maxMs()));
        } catch (IllegalArgumentException e) {
            throw new BadZnodeException(path(id), e.getMessage());
        }
    }

    @Override
    public Notification notification(String id) {
        return new Notification(DelegationTokenZnode.CHANGES_SEQUENCE_PATH, Utils.utf8(id));
    }

    @Override
    public String notified(String path, byte[] data) throws BadZnodeException {
        if (data == null) {
            throw new BadZnodeException(path, "it has no data");
        }
        return Utils.utf8(data);
    }

    private static String sanitized(KafkaPrincipal principal) {
        return Sanitizer.sanitize(principal.toString());
    }

    private static KafkaPrincipal principal(String sanitized) {
        return SecurityUtils.parseKafkaPrincipal(Sanitizer.desanitize(sanitized));
    }
}
