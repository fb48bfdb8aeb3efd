package io.regent.broker.security.acl;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;

/** One DeleteAcls request: what its filters remove, and their results. Used by one thread at a time. */
final class AclDeletion {
    private final List<AclBindingFilter> filters;

    /** The indexes of the filters that match each resource, ascending. */
    private final Map<ResourcePattern, List<Integer>> matching = new HashMap<>();

    /**
     * For each filter, the ACLs that it is the first to match. They are kept over attempts: after a lost reply they are
     * gone already.
     */
    private final List<Set<AclBinding>> removed;

    AclDeletion(List<AclBindingFilter> filters) {
        this.filters = filters;
        this.removed = filters.stream()
                .<Set<AclBinding>>map(filter -> new LinkedHashSet<>())
                .toList();
    }

    /** @param resources finds the resources that match a filter */
    Map<ResourcePattern, UnaryOperator<Optional<Set<AccessControlEntry>>>> changes(
            Function<ResourcePatternFilter, Stream<ResourcePattern>> resources) {
        IntStream.range(0, filters.size())
                .forEach(index -> resources
                        .apply(filters.get(index).patternFilter())
                        .forEach(resource -> matching.computeIfAbsent(resource, first -> new ArrayList<>())
                                .add(index)));
        return Maps.asMap(
                matching.keySet(),
                resource -> stored ->
                        stored.map(entries -> remaining(resource, entries)).filter(left -> !left.isEmpty()));
    }

    private Set<AccessControlEntry> remaining(ResourcePattern resource, Set<AccessControlEntry> entries) {
        Set<AccessControlEntry> left = new LinkedHashSet<>();
        for (AccessControlEntry entry : entries) {
            matching.get(resource).stream()
                    .filter(index -> filters.get(index).entryFilter().matches(entry))
                    .findFirst()
                    .ifPresentOrElse(
                            index -> removed.get(index).add(new AclBinding(resource, entry)), () -> left.add(entry));
        }
        return left;
    }

    /**
     * A result for each filter. A filter fails as a whole if one of its resources has failed without an ACL to report
     * that with.
     */
    List<AclDeleteResult> results(Map<ResourcePattern, ApiException> failures) {
        List<AclDeleteResult> results = new ArrayList<>();
        Set<ResourcePattern> reported = new HashSet<>();
        for (Set<AclBinding> acls : removed) {
            acls.forEach(acl -> reported.add(acl.pattern()));
            results.add(new AclDeleteResult(acls.stream()
                    .map(acl -> new AclBindingDeleteResult(acl, failures.get(acl.pattern())))
                    .toList()));
        }
        Maps.filterKeys(failures, resource -> !reported.contains(resource))
                .forEach((resource, failure) ->
                        matching.get(resource).forEach(index -> results.set(index, new AclDeleteResult(failure))));
        return results;
    }
}
