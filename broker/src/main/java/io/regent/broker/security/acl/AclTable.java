package io.regent.broker.security.acl;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.SecurityUtils;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.security.authorizer.AclEntry;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/**
 * The ACLs in force on this broker, which Kafka's {@link StandardAuthorizer} evaluates.
 *
 * <p>Only one thread may change the table. Any thread may read it without a lock. The cost of a change depends on its
 * own size, not on the table's.
 */
final class AclTable {
    private static final String SUPER_USERS = StandardAuthorizer.SUPER_USERS_CONFIG;
    private static final String ALLOW_EVERYONE = StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG;

    /** The character that follows {@code *}. */
    private static final char AFTER_WILDCARD = '+';

    private final StandardAuthorizer decisions = new StandardAuthorizer();
    private final Set<KafkaPrincipal> superUsers;
    private final boolean allowsEveryone;
    private final Map<ResourcePattern, Set<AccessControlEntry>> byResource = new ConcurrentHashMap<>();

    /** The ACLs of each principal, with their ids in {@link #decisions}. */
    private final Map<String, Map<AclBinding, Uuid>> byPrincipal = new ConcurrentHashMap<>();

    private long lastId;

    /** @throws ConfigException if super.users or allow.everyone.if.no.acl.found has an invalid value */
    AclTable(Map<String, ?> config) {
        Object everyone = config.get(ALLOW_EVERYONE);
        allowsEveryone =
                everyone != null && (Boolean) ConfigDef.parseType(ALLOW_EVERYONE, everyone, ConfigDef.Type.BOOLEAN);
        String users = Objects.toString(config.get(SUPER_USERS), "");
        try {
            superUsers = Splitter.on(';')
                    .trimResults()
                    .omitEmptyStrings()
                    .splitToStream(users)
                    .map(SecurityUtils::parseKafkaPrincipal)
                    .collect(Collectors.toSet());
        } catch (IllegalArgumentException e) {
            throw new ConfigException(SUPER_USERS, users, e.getMessage());
        }
        decisions.configure(config);
    }

    /** Marks the initial load as complete. Until then, {@link #authorize} throws for everyone but super users. */
    void loaded() {
        decisions.completeInitialLoad();
    }

    Set<ResourcePattern> resources() {
        return Collections.unmodifiableSet(byResource.keySet());
    }

    Set<AccessControlEntry> entries(ResourcePattern resource) {
        return byResource.getOrDefault(resource, Set.of());
    }

    /** Replaces the entries of these resources. */
    void set(Map<ResourcePattern, Set<AccessControlEntry>> changed) {
        List<AclBinding> added = new ArrayList<>();
        List<AclBinding> removed = new ArrayList<>();
        changed.forEach((resource, after) -> {
            Set<AccessControlEntry> before = entries(resource);
            Sets.difference(after, before).forEach(entry -> added.add(new AclBinding(resource, entry)));
            Sets.difference(before, after).forEach(entry -> removed.add(new AclBinding(resource, entry)));
            byResource.compute(resource, (same, old) -> after.isEmpty() ? null : Set.copyOf(after));
        });
        // Readers see the intermediate states. Denials are added first and removed last, so an operation that is
        // denied both before and after the change is never allowed in between.
        added.stream().filter(acl -> !allows(acl)).forEach(this::add);
        added.stream().filter(AclTable::allows).forEach(this::add);
        removed.stream().filter(AclTable::allows).forEach(this::remove);
        removed.stream().filter(acl -> !allows(acl)).forEach(this::remove);
        // addAcl and removeAcl write a plain field. This call does a volatile write, which shows the change to other
        // threads. loadSnapshot would do so too, but it copies all ACLs.
        decisions.setAclMutator(null);
    }

    private static boolean allows(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.ALLOW;
    }

    private void add(AclBinding acl) {
        Uuid id = new Uuid(0, ++lastId);
        boolean wildcard = acl.pattern().patternType() == PatternType.LITERAL
                && acl.pattern().name().equals(ResourcePattern.WILDCARD_RESOURCE);
        decisions.addAcl(
                id, StandardAcl.fromAclBinding(wildcard ? acl : new AclBinding(escaped(acl.pattern()), acl.entry())));
        byPrincipal
                .computeIfAbsent(acl.entry().principal(), principal -> new ConcurrentHashMap<>())
                .put(acl, id);
    }

    private void remove(AclBinding acl) {
        Map<AclBinding, Uuid> ids = byPrincipal.get(acl.entry().principal());
        decisions.removeAcl(ids.remove(acl));
        if (ids.isEmpty()) {
            byPrincipal.remove(acl.entry().principal());
        }
    }

    /**
     * Makes every name sort after the wildcard, and preserves prefix relations. With names that sort before the
     * wildcard, StandardAuthorizer 3.9.2 throws or loops forever: an ACL for the group {@code $Other} is enough to hang
     * a request for {@code $Default}.
     */
    private static ResourcePattern escaped(ResourcePattern resource) {
        String name = resource.name();
        return name.isEmpty() || name.charAt(0) > AFTER_WILDCARD
                ? resource
                : new ResourcePattern(resource.resourceType(), AFTER_WILDCARD + name, resource.patternType());
    }

    int size() {
        return decisions.aclCount();
    }

    List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        // AuditedAuthorizer logs the decisions. StandardAuthorizer would log them again, unescaped and without a rate
        // limit.
        return decisions.authorize(
                context,
                actions.stream()
                        .map(action -> new Action(
                                action.operation(),
                                escaped(action.resourcePattern()),
                                action.resourceReferenceCount(),
                                false,
                                false))
                        .toList());
    }

    /**
     * Whether the operation is allowed on some resource of the type. This does not use StandardAuthorizer, which scans
     * all ACLs and disagrees with AclAuthorizer when allow.everyone.if.no.acl.found is true.
     */
    boolean allowsOnAny(AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        KafkaPrincipal principal = new KafkaPrincipal(
                context.principal().getPrincipalType(), context.principal().getName());
        if (superUsers.contains(principal)) {
            return true;
        }
        String host = context.clientAddress().getHostAddress();
        Map<Boolean, Set<ResourcePattern>> byAllowed = Stream.of(
                        principal.toString(), AclEntry.WILDCARD_PRINCIPAL_STRING)
                .flatMap(name -> byPrincipal.getOrDefault(name, Map.of()).keySet().stream())
                .filter(acl -> acl.pattern().resourceType() == type)
                .filter(acl ->
                        acl.entry().operation() == operation || acl.entry().operation() == AclOperation.ALL)
                .filter(acl ->
                        acl.entry().host().equals(host) || acl.entry().host().equals(AclEntry.WILDCARD_HOST))
                .collect(Collectors.partitioningBy(
                        AclTable::allows, Collectors.mapping(AclBinding::pattern, Collectors.toSet())));
        Set<ResourcePattern> denied = byAllowed.get(false);
        ResourcePattern all = new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL);
        return !denied.contains(all)
                && (allowsEveryone
                        || byAllowed.get(true).stream()
                                .anyMatch(allowed -> allowed.equals(all) || !isCovered(allowed, denied)));
    }

    private static boolean isCovered(ResourcePattern allowed, Set<ResourcePattern> denied) {
        return denied.contains(allowed)
                || IntStream.rangeClosed(1, allowed.name().length())
                        .mapToObj(length -> new ResourcePattern(
                                allowed.resourceType(), allowed.name().substring(0, length), PatternType.PREFIXED))
                        .anyMatch(denied::contains);
    }
}
