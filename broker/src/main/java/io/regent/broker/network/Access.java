package io.regent.broker.network;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;

/** What the sender of one request may do. Without an authorizer everything is allowed. Immutable. */
public final class Access {
    private final Optional<Authorizer> authorizer;
    private final AuthorizableRequestContext context;
    private final boolean audited;

    public Access(Optional<Authorizer> authorizer, AuthorizableRequestContext context) {
        this(authorizer, context, true);
    }

    private Access(Optional<Authorizer> authorizer, AuthorizableRequestContext context, boolean audited) {
        this.authorizer = authorizer;
        this.context = context;
        this.audited = audited;
    }

    /** For checks whose denial refuses nothing that the client asked for, such as the filter of a listing. They are not audited. */
    public Access unaudited() {
        return new Access(authorizer, context, false);
    }

    /** Whether the broker has an authorizer. Without one, a handler need not collect the names of a request. */
    public boolean isRestricted() {
        return authorizer.isPresent();
    }

    public boolean allows(AclOperation operation, ResourceType type, String name) {
        return authorizer.isEmpty() || !allowed(operation, type, List.of(name)).isEmpty();
    }

    public boolean allowsOnCluster(AclOperation operation) {
        return allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** Whether the operation is allowed on at least one resource of this type. */
    public boolean allowsOnAny(AclOperation operation, ResourceType type) {
        return authorizer.isEmpty()
                || authorizer.get().authorizeByResourceType(context, operation, type) == AuthorizationResult.ALLOWED;
    }

    /** Those of the names on which the operation is allowed, in their order. The authorizer is called once. */
    public Set<String> allowed(AclOperation operation, ResourceType type, Collection<String> names) {
        Set<String> distinct = new LinkedHashSet<>(names);
        if (authorizer.isEmpty() || distinct.isEmpty()) {
            return distinct;
        }
        List<Action> actions = distinct.stream()
                .map(name -> new Action(
                        operation, new ResourcePattern(type, name, PatternType.LITERAL), 1, audited, audited))
                .toList();
        List<AuthorizationResult> results = authorizer.get().authorize(context, actions);
        for (int i = 0; i < actions.size(); i++) {
            if (results.get(i) != AuthorizationResult.ALLOWED) {
                distinct.remove(actions.get(i).resourcePattern().name());
            }
        }
        return distinct;
    }
}
