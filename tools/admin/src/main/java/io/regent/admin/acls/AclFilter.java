package io.regent.admin.acls;

import com.google.common.collect.ImmutableSetMultimap;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.security.authorizer.AclEntry;

/**
 * Selects ACLs. An empty set restricts nothing. Immutable.
 *
 * @param operations by the type of resource
 */
public record AclFilter(
        Set<String> principals,
        Set<String> hosts,
        Set<ResourcePattern> resources,
        ImmutableSetMultimap<ResourceType, AclOperation> operations) {

    /** Whether the ACL has exactly these values. */
    public boolean names(AclBinding acl) {
        return admits(principals, acl.entry().principal())
                && admits(hosts, acl.entry().host())
                && admits(resources, acl.pattern())
                && admitsOperation(acl);
    }

    /** Whether the ACL has these values, or includes them by a wildcard, a prefix or the operation ALL. */
    public boolean matches(AclBinding acl) {
        AccessControlEntry entry = acl.entry();
        return (admits(principals, entry.principal()) || entry.principal().equals(AclEntry.WILDCARD_PRINCIPAL_STRING))
                && (admits(hosts, entry.host()) || entry.host().equals(AclEntry.WILDCARD_HOST))
                && (resources.isEmpty()
                        || resources.stream().anyMatch(resource -> Privilege.covers(acl.pattern(), resource)))
                && (admitsOperation(acl) || entry.operation() == AclOperation.ALL);
    }

    private boolean admitsOperation(AclBinding acl) {
        return operations.isEmpty()
                || operations.containsEntry(
                        acl.pattern().resourceType(), acl.entry().operation());
    }

    private static <T> boolean admits(Set<T> wanted, T value) {
        return wanted.isEmpty() || wanted.contains(value);
    }
}
