package io.regent.admin.acls;

import com.google.common.net.InetAddresses;
import io.regent.admin.acls.Explanation.Verdict;
import io.regent.broker.config.AuthorizerKeys;
import io.regent.broker.security.acl.AclTrial;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.utils.SecurityUtils;
import org.apache.kafka.security.authorizer.AclEntry;

/**
 * Explains the decisions of the built-in authorizer. The authorizer returns no reason, so the deciding ACLs are found
 * by giving it each ACL on its own. No I/O; one thread.
 */
public final class Explainer {
    /** Stands for every address that no ACL names. No client can connect from this multicast address. */
    private static final InetAddress OTHER_ADDRESS = InetAddresses.forString("ff00::");

    private final AclTrial trial = new AclTrial();
    private final List<AclBinding> acls;
    private final AuthorizerSettings settings;

    public Explainer(List<AclBinding> acls, AuthorizerSettings settings) {
        this.acls = acls;
        this.settings = settings;
    }

    private record Finding(Verdict verdict, String reason, List<AclBinding> acls) {}

    /** @param host the client's IP address, or {@code *} if it is not known */
    public Explanation explain(String principal, String host, Privilege privilege) {
        if (settings.isOff()) {
            return new Explanation(
                    principal, privilege, Verdict.ALLOWED, "The brokers have no authorizer.", List.of(), List.of());
        }
        List<AclBinding> covering = acls.stream()
                .filter(acl -> Privilege.covers(acl.pattern(), privilege.resource()))
                .toList();
        Finding finding = covering.isEmpty() ? withoutAcls() : byAcls(covering, principal, host, privilege);
        List<String> caveats = new ArrayList<>();
        settings.otherRules().ifPresent(caveats::add);
        if (!settings.classes().contains(AuthorizerKeys.BUILT_IN)
                && covering.stream().anyMatch(acl -> acl.entry().host().contains("/"))) {
            caveats.add("An ACL of the resource names a range of addresses, which this command does not evaluate.");
        }
        Verdict verdict = caveats.isEmpty() ? finding.verdict() : Verdict.UNKNOWN;
        settings.failure()
                .ifPresent(
                        failure -> caveats.add("The authorizer may be a plug-in with other rules: " + failure + "."));
        if (finding.verdict() != Verdict.ALLOWED && settings.mayHaveSuperUsers()) {
            caveats.add(principal + " may do everything if it is in super.users, which brokers do not reveal.");
        }
        return new Explanation(principal, privilege, verdict, finding.reason(), finding.acls(), caveats);
    }

    private Finding withoutAcls() {
        return settings.mayAllowEveryone()
                ? new Finding(
                        Verdict.UNKNOWN,
                        "The resource has no ACL, so it is open if " + AuthorizerSettings.ALLOW_EVERYONE
                                + " is true. Brokers do not reveal that value.",
                        List.of())
                : new Finding(Verdict.DENIED, "The resource has no ACL.", List.of());
    }

    private Finding byAcls(List<AclBinding> covering, String principal, String host, Privilege privilege) {
        // Those of other principals cannot decide, and a resource may have thousands.
        List<AclBinding> own = covering.stream()
                .filter(acl -> List.of(principal, AclEntry.WILDCARD_PRINCIPAL_STRING)
                        .contains(acl.entry().principal()))
                .toList();
        Stream<InetAddress> addresses = InetAddresses.isInetAddress(host)
                ? Stream.of(InetAddresses.forString(host))
                : Stream.concat(
                        Stream.of(OTHER_ADDRESS),
                        own.stream()
                                .map(acl -> acl.entry().host())
                                .distinct()
                                .filter(InetAddresses::isInetAddress)
                                .map(InetAddresses::forString));
        List<Finding> findings = addresses
                .map(address -> fromAddress(own, principal, address, privilege))
                .toList();
        return findings.stream().map(Finding::verdict).distinct().count() == 1
                ? findings.getFirst()
                : new Finding(
                        Verdict.UNKNOWN,
                        "It depends on the client's address; give --host.",
                        findings.stream()
                                .flatMap(finding -> finding.acls().stream())
                                .distinct()
                                .toList());
    }

    private Finding fromAddress(List<AclBinding> own, String principal, InetAddress address, Privilege privilege) {
        ResourcePattern resource = new ResourcePattern(
                privilege.resource().resourceType(), privilege.resource().name(), PatternType.LITERAL);
        Predicate<List<AclBinding>> allows = some -> trial.allows(
                some, SecurityUtils.parseKafkaPrincipal(principal), address, privilege.operation(), resource);
        if (allows.test(own)) {
            return new Finding(
                    Verdict.ALLOWED,
                    "An ACL allows it, and none denies it.",
                    own.stream().filter(acl -> allows.test(List.of(acl))).toList());
        }
        AclBinding allowAll = new AclBinding(
                resource,
                new AccessControlEntry(principal, AclEntry.WILDCARD_HOST, AclOperation.ALL, AclPermissionType.ALLOW));
        List<AclBinding> denying =
                own.stream().filter(acl -> !allows.test(List.of(acl, allowAll))).toList();
        return new Finding(
                Verdict.DENIED,
                denying.isEmpty()
                        ? "No ACL of the resource allows it."
                        : "An ACL denies it, which overrides any ALLOW.",
                denying);
    }
}
