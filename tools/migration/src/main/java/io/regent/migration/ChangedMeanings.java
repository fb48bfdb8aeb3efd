package io.regent.migration;

import io.regent.admin.disk.BrokerProperties;
import io.regent.common.Printable;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.metadata.authorizer.StandardAcl;

/** Finds the ACLs and settings that move unchanged, but have another effect in Kafka 4. Pure. */
public final class ChangedMeanings {
    private ChangedMeanings() {}

    public static void check(BrokerProperties old, KRaftNode node, Snapshot snapshot, StepReport report) {
        snapshot.all(AccessControlEntryRecord.class)
                .filter(acl -> acl.host().contains("/"))
                .map(StandardAcl::fromRecord)
                .forEach(acl -> report.add(Problem.ACL_HOST_RANGE, describe(acl)));
        checkSettings(old, DynamicSettings.of(snapshot, node.id()), report);
    }

    private static String describe(StandardAcl acl) {
        return Printable.of("%s %s for %s from %s on %s %s %s"
                .formatted(
                        acl.permissionType(),
                        acl.operation(),
                        acl.principal(),
                        acl.host(),
                        acl.patternType(),
                        acl.resourceType(),
                        acl.resourceName()));
    }

    private static void checkSettings(BrokerProperties old, DynamicSettings dynamic, StepReport report) {
        Map<String, String> inForce = new HashMap<>(old.resolved());
        inForce.putAll(dynamic.inForce());
        String jmx = JmxReporter.class.getName();
        if (!Kafka4Keys.list(dynamic.inForce().getOrDefault("metric.reporters", jmx))
                        .contains(jmx)
                && !has(inForce, "auto.include.jmx.reporter", "false")) {
            report.add(Problem.MEANING_CHANGED, "metric.reporters (the dynamic value no longer implies " + jmx + ")");
        }
        if (inForce.containsKey("group.coordinator.rebalance.protocols")) {
            report.add(
                    Problem.MEANING_CHANGED,
                    "group.coordinator.rebalance.protocols (Regent ignores it, but Kafka 4 serves no other protocols)");
        }
        if (inForce.containsKey("alter.config.policy.class.name")
                && !has(inForce, "alter.config.policy.kraft.compatibility.enable", "true")) {
            report.add(
                    Problem.MEANING_CHANGED,
                    "alter.config.policy.class.name (the policy sees the resulting values, not those of the request)");
        }
        if (has(inForce, "max.connections.per.ip", "0")) {
            report.add(
                    Problem.MEANING_CHANGED,
                    "max.connections.per.ip (it also closes the controllers, so their hosts need overrides)");
        }
    }

    private static boolean has(Map<String, String> settings, String key, String value) {
        return settings.getOrDefault(key, "").strip().equalsIgnoreCase(value);
    }
}
