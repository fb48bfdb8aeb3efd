package io.regent.broker.security.acl;

import io.regent.metadata.znode.AclChangeZnode;
import io.regent.metadata.znode.AclZnode;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.zk.store.ZnodeLayout;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.SecurityUtils;
import org.apache.kafka.security.authorizer.AclEntry;

/** The znodes of Kafka's {@code AclAuthorizer}: one for each resource pattern, with all its entries. */
public final class AclLayout implements ZnodeLayout<ResourcePattern, Set<AccessControlEntry>> {
    @Override
    public Map<String, Function<String, ResourcePattern>> parents() {
        Map<String, Function<String, ResourcePattern>> parents = new TreeMap<>();
        for (PatternType pattern : List.of(PatternType.LITERAL, PatternType.PREFIXED)) {
            for (ResourceType type : AclEntry.RESOURCE_TYPES) {
                parents.put(
                        inZnodes(pattern).parent() + "/" + SecurityUtils.resourceTypeName(type),
                        name -> new ResourcePattern(type, name, pattern));
            }
        }
        return parents;
    }

    @Override
    public List<String> notificationParents() {
        return List.of(AclChangeZnode.LITERAL_PARENT, AclChangeZnode.EXTENDED_PARENT);
    }

    @Override
    public String path(ResourcePattern resource) {
        return AclZnode.path(
                inZnodes(resource.patternType()),
                SecurityUtils.resourceTypeName(resource.resourceType()),
                resource.name());
    }

    @Override
    public byte[] encode(Set<AccessControlEntry> entries) {
        return AclZnode.encode(entries.stream()
                .map(entry -> new AclZnode.Entry(
                        entry.principal(),
                        SecurityUtils.permissionTypeName(entry.permissionType()),
                        entry.host(),
                        SecurityUtils.operationName(entry.operation())))
                .toList());
    }

    @Override
    public Optional<Set<AccessControlEntry>> decode(ResourcePattern resource, byte[] data) throws BadZnodeException {
        // Old versions of Kafka left such znodes as the parents of names with a slash.
        if (data == null || data.length == 0) {
            return Optional.empty();
        }
        Set<AccessControlEntry> entries = new LinkedHashSet<>();
        for (AclZnode.Entry entry : AclZnode.decode(path(resource), data)) {
            try {
                entries.add(new AccessControlEntry(
                        SecurityUtils.parseKafkaPrincipal(entry.principal()).toString(),
                        entry.host(),
                        SecurityUtils.operation(entry.operation()),
                        SecurityUtils.permissionType(entry.permissionType())));
            } catch (IllegalArgumentException e) {
                throw new BadZnodeException(path(resource), e.getMessage());
            }
        }
        return entries.isEmpty() ? Optional.empty() : Optional.of(entries);
    }

    @Override
    public Notification notification(ResourcePattern resource) {
        AclZnode.PatternType pattern = inZnodes(resource.patternType());
        return new Notification(
                AclChangeZnode.sequencePath(pattern),
                AclChangeZnode.encode(new AclChangeZnode.Content(
                        pattern, resource.resourceType().name(), resource.name())));
    }

    @Override
    public ResourcePattern notified(String path, byte[] data) throws BadZnodeException {
        AclChangeZnode.Content change = AclChangeZnode.decode(path, data);
        // Kafka before 2.4 wrote TransactionalId for TRANSACTIONAL_ID.
        ResourceType type = SecurityUtils.resourceType(change.resourceType().replace("_", ""));
        if (!AclEntry.RESOURCE_TYPES.contains(type)) {
            throw new BadZnodeException(path, "'" + change.resourceType() + "' is not a resource type");
        }
        return new ResourcePattern(
                type, change.name(), PatternType.valueOf(change.patternType().name()));
    }

    private static AclZnode.PatternType inZnodes(PatternType pattern) {
        return AclZnode.PatternType.valueOf(pattern.name());
    }
}
