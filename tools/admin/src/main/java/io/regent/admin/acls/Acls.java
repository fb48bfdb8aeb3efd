package io.regent.admin.acls;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/** Reads and changes ACLs by requests to brokers. A change may be repeated after a lost response. One thread. */
public record Acls(ClusterClient cluster) {
    private static final Comparator<AclBinding> ORDER = Comparator.comparing(
                    (AclBinding acl) -> acl.pattern().resourceType())
            .thenComparing(acl -> acl.pattern().name())
            .thenComparing(acl -> acl.pattern().patternType())
            .thenComparing(acl -> acl.entry().principal())
            .thenComparing(AclText::of);

    /** @throws CommandFailure if the ACLs cannot be read, or the broker has no authorizer */
    public List<AclBinding> list() {
        try {
            return cluster
                    .awaitNeeding(
                            AclOperation.DESCRIBE,
                            cluster.admin().describeAcls(AclBindingFilter.ANY).values(),
                            "read the ACLs")
                    .stream()
                    .sorted(ORDER)
                    .toList();
        } catch (CommandFailure e) {
            throw e.getCause() instanceof SecurityDisabledException
                    ? new CommandFailure(
                            "the broker has no authorizer, so it allows everything; set authorizer.class.name to use ACLs",
                            e)
                    : e;
        }
    }

    /** Returns the error of each ACL that has failed. */
    public Map<AclBinding, String> add(List<AclBinding> acls) {
        return acls.isEmpty()
                ? Map.of()
                : failures(acls, "add", cluster.admin().createAcls(acls).values()::get);
    }

    /** Deletes exactly these ACLs, and none that was added since they were read. Returns the errors. */
    public Map<AclBinding, String> delete(List<AclBinding> acls) {
        var results = cluster.admin()
                .deleteAcls(acls.stream().map(AclBinding::toFilter).toList())
                .values();
        return failures(
                acls,
                "delete",
                acl -> results.get(acl.toFilter()).thenApply(matches -> {
                    for (var match : matches.values()) {
                        if (match.exception() != null) {
                            throw match.exception();
                        }
                    }
                    return matches;
                }));
    }

    private Map<AclBinding, String> failures(
            List<AclBinding> acls, String verb, Function<AclBinding, KafkaFuture<?>> result) {
        Map<AclBinding, String> failures = new HashMap<>();
        for (AclBinding acl : acls) {
            try {
                cluster.awaitNeeding(AclOperation.ALTER, result.apply(acl), verb + " " + AclText.of(acl));
            } catch (CommandFailure e) {
                failures.put(acl, e.getMessage());
            }
        }
        return failures;
    }

    /**
     * Waits until the ACLs of each broker that still shows them meet the condition. Returns false after the timeout.
     */
    public boolean awaitEverywhere(Predicate<Set<AclBinding>> condition) {
        return cluster.awaitEverywhere(broker -> {
            DescribeAclsResponse response =
                    broker.send(new DescribeAclsRequest.Builder(AclBindingFilter.ANY), DescribeAclsResponse.class);
            return response.error().isFailure()
                    || condition.test(Set.copyOf(DescribeAclsResponse.aclBindings(response.acls())));
        });
    }
}
