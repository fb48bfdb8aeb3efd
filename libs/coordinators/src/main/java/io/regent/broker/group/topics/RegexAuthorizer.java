package io.regent.broker.group.topics;

import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.port.GroupContext;
import io.regent.kafka4.common.Endpoint;
import io.regent.kafka4.common.acl.AclBinding;
import io.regent.kafka4.common.acl.AclBindingFilter;
import io.regent.kafka4.common.internals.Plugin;
import io.regent.kafka4.server.authorizer.AclCreateResult;
import io.regent.kafka4.server.authorizer.AclDeleteResult;
import io.regent.kafka4.server.authorizer.Action;
import io.regent.kafka4.server.authorizer.AuthorizableRequestContext;
import io.regent.kafka4.server.authorizer.AuthorizationResult;
import io.regent.kafka4.server.authorizer.Authorizer;
import io.regent.kafka4.server.authorizer.AuthorizerServerInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The broker's authorizer as the state machine uses it: only to filter the topics that match a regular expression.
 * Thread-safe.
 */
public record RegexAuthorizer(org.apache.kafka.server.authorizer.Authorizer original) implements Authorizer {

    public static Optional<Plugin<Authorizer>> of(GroupContext context) {
        return context.authorizer()
                .map(original -> Plugin.wrapInstance(new RegexAuthorizer(original), null, "authorizer.class.name"));
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        return original
                .authorize(
                        ((Relocated.Context) context).original(),
                        actions.stream().map(RegexAuthorizer::convert).toList())
                .stream()
                .map(result -> AuthorizationResult.valueOf(result.name()))
                .toList();
    }

    private static org.apache.kafka.server.authorizer.Action convert(Action action) {
        ResourcePattern resource = new ResourcePattern(
                ResourceType.fromCode(action.resourcePattern().resourceType().code()),
                action.resourcePattern().name(),
                PatternType.LITERAL);
        return new org.apache.kafka.server.authorizer.Action(
                AclOperation.fromCode(action.operation().code()),
                resource,
                action.resourceReferenceCount(),
                action.logIfAllowed(),
                action.logIfDenied());
    }

    @Override
    public Map<Endpoint, CompletionStage<Void>> start(AuthorizerServerInfo server) {
        throw ownedByBroker();
    }

    @Override
    public List<CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> bindings) {
        throw ownedByBroker();
    }

    @Override
    public List<CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        throw ownedByBroker();
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        throw ownedByBroker();
    }

    @Override
    public void configure(Map<String, ?> settings) {
        throw ownedByBroker();
    }

    @Override
    public void close() {
        throw ownedByBroker();
    }

    private static UnsupportedOperationException ownedByBroker() {
        return new UnsupportedOperationException("Only the broker manages its authorizer");
    }
}
