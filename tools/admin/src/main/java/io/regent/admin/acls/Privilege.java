package io.regent.admin.acls;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.security.authorizer.AclEntry;

/** An operation on the resources of a pattern. Immutable. */
public record Privilege(AclOperation operation, ResourcePattern resource) {
    public static final ResourcePattern CLUSTER =
            new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL);

    static Privilege of(AclBinding acl) {
        return new Privilege(acl.entry().operation(), acl.pattern());
    }

    /** The operations that brokers check on resources of a type. Groups have settings in Regent and Kafka 4. */
    public static Set<AclOperation> operationsOn(ResourceType type) {
        Set<AclOperation> operations = EnumSet.copyOf(AclEntry.supportedOperations(type));
        if (type == ResourceType.GROUP) {
            operations.addAll(List.of(AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS));
        }
        return operations;
    }

    /** Replaces ALL by the operations that it stands for. */
    public Stream<Privilege> expanded() {
        return operation == AclOperation.ALL
                ? operationsOn(resource.resourceType()).stream().map(each -> new Privilege(each, resource))
                : Stream.of(this);
    }

    /** Whether the first pattern matches every resource that the second one matches. */
    static boolean covers(ResourcePattern outer, ResourcePattern inner) {
        return outer.resourceType() == inner.resourceType()
                && (outer.equals(inner)
                        || isWildcard(outer)
                        || (outer.patternType() == PatternType.PREFIXED
                                && inner.name().startsWith(outer.name())));
    }

    public static boolean isWildcard(ResourcePattern pattern) {
        return pattern.patternType() == PatternType.LITERAL && pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
    }

    @Override
    public String toString() {
        return operation + " on " + AclText.of(resource);
    }
}
