package io.regent.broker.network;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.security.authorizer.AclEntry;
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

    /**
     * For checks whose denial refuses nothing that the client asked for, such as the filter of a listing. Their denials
     * are not audited.
     */
    public Access unaudited() {
        return new Access(authorizer, context, false);
    }

    /** Whether the broker has an authorizer. Without one, a handler need not collect the names of a request. */
    public boolean isRestricted() {
        return authorizer.isPresent();
    }

    public boolean allows(AclOperation operation, ResourceType type, String name) {
        if (authorizer.isEmpty()) {
            return true;
        }
        if (name == null) {
            return false;
        }
        List<Action> action = List.of(new Action(operation, resource(type, name), 1, true, audited));
        return authorizer.get().authorize(context, action).getFirst() == AuthorizationResult.ALLOWED;
    }

    public boolean allowsOnCluster(AclOperation operation) {
        return allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** Whether the operation is allowed on at least one resource of this type. */
    public boolean allowsOnAny(AclOperation operation, ResourceType type) {
        return authorizer.isEmpty()
                || authorizer.get().authorizeByResourceType(context, operation, type) == AuthorizationResult.ALLOWED;
    }

    /**
     * Those of the names on which the operation is allowed, in their order. The authorizer is called once. With an
     * authorizer, a null name is never allowed.
     */
    public Set<String> allowed(AclOperation operation, ResourceType type, Collection<String> names) {
        Set<String> distinct = new LinkedHashSet<>(names);
        if (authorizer.isEmpty()) {
            return distinct;
        }
        distinct.remove(null);
        List<Action> actions = distinct.stream()
                .map(name -> new Action(operation, resource(type, name), 1, true, audited))
                .toList();
        return granted(actions)
                .map(action -> action.resourcePattern().name())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * Decides for all items of a request at once. Without an authorizer the items are not read.
     *
     * @return whether the operation is allowed on a name; with an authorizer, false for names that no item has
     */
    public <T> Predicate<String> allowsEach(
            AclOperation operation, ResourceType type, Collection<T> items, Function<? super T, String> nameOf) {
        if (authorizer.isEmpty()) {
            return name -> true;
        }
        if (items.size() == 1) {
            String only = nameOf.apply(items.iterator().next());
            return allows(operation, type, only) ? only::equals : name -> false;
        }
        return allowed(operation, type, items.stream().<String>map(nameOf).toList())::contains;
    }

    /** The operations that are allowed on a resource, as the bit field of responses. Not audited. */
    public int operationsOn(ResourceType type, String name) {
        return operationsOn(type, name, AclEntry.supportedOperations(type));
    }

    /** The same, among the given operations. */
    public int operationsOn(ResourceType type, String name, Set<AclOperation> candidates) {
        Stream<AclOperation> operations = candidates.stream();
        if (authorizer.isPresent()) {
            operations = granted(operations
                            .map(operation -> new Action(operation, resource(type, name), 1, false, false))
                            .toList())
                    .map(Action::operation);
        }
        return operations.mapToInt(operation -> 1 << operation.code()).sum();
    }

    private Stream<Action> granted(List<Action> actions) {
        List<AuthorizationResult> results =
                actions.isEmpty() ? List.of() : authorizer.orElseThrow().authorize(context, actions);
        return IntStream.range(0, actions.size())
                .filter(i -> results.get(i) == AuthorizationResult.ALLOWED)
                .mapToObj(actions::get);
    }

    private static ResourcePattern resource(ResourceType type, String name) {
        return new ResourcePattern(type, name, PatternType.LITERAL);
    }
}
