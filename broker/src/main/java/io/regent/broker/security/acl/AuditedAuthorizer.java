package io.regent.broker.security.acl;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Passes the decisions of any authorizer to the {@link Audit}. Thread-safe. */
record AuditedAuthorizer(Authorizer inner, Audit audit) implements Authorizer {
    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        List<AuthorizationResult> results = inner.authorize(context, actions);
        for (int i = 0; i < actions.size(); i++) {
            audit.record(context, actions.get(i), results.get(i));
        }
        return results;
    }

    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        AuthorizationResult result = inner.authorizeByResourceType(context, operation, type);
        // The resource is named as in Kafka's line.
        audit.record(
                context,
                new Action(operation, new ResourcePattern(type, "NONE", PatternType.UNKNOWN), 0, true, true),
                result);
        return result;
    }

    @Override
    public void configure(Map<String, ?> config) {
        inner.configure(config);
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        return inner.start(server);
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> acls) {
        return inner.createAcls(context, acls);
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        return inner.deleteAcls(context, filters);
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        return inner.acls(filter);
    }

    @Override
    public int aclCount() {
        return inner.aclCount();
    }

    @Override
    public void close() throws IOException {
        try (audit) {
            inner.close();
        }
    }
}
