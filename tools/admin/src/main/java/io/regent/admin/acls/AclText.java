package io.regent.admin.acls;

import io.regent.admin.common.Shell;
import io.regent.admin.output.Document;
import io.regent.admin.output.TextTable;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.security.authorizer.AclEntry;

/** ACLs as phrases, tables and JSON. Pure functions. */
public final class AclText {
    private AclText() {}

    /** Such as "ALLOW User:alice READ on topic orders". */
    public static String of(AclBinding acl) {
        AccessControlEntry entry = acl.entry();
        return entry.permissionType() + " " + entry.principal() + " " + Privilege.of(acl)
                + (entry.host().equals(AclEntry.WILDCARD_HOST) ? "" : " from " + entry.host());
    }

    public static String of(ResourcePattern resource) {
        String type = resource.resourceType().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        if (resource.equals(Privilege.CLUSTER)) {
            return "the cluster";
        }
        if (resource.patternType() == PatternType.PREFIXED) {
            return type + "s with the prefix " + Shell.quoted(resource.name());
        }
        return Privilege.isWildcard(resource) ? "all " + type + "s" : type + " " + Shell.quoted(resource.name());
    }

    public static List<String> table(List<AclBinding> acls) {
        TextTable table = new TextTable("RESOURCE", "NAME", "PATTERN", "PRINCIPAL", "HOST", "OPERATION", "PERMISSION");
        acls.forEach(acl ->
                table.row(document(acl).values().stream().map(Object::toString).toArray(String[]::new)));
        return table.lines();
    }

    public static Document document(AclBinding acl) {
        return Document.of("resourceType", acl.pattern().resourceType().name())
                .with("resourceName", acl.pattern().name())
                .with("patternType", acl.pattern().patternType().name())
                .with("principal", acl.entry().principal())
                .with("host", acl.entry().host())
                .with("operation", acl.entry().operation().name())
                .with("permission", acl.entry().permissionType().name());
    }
}
