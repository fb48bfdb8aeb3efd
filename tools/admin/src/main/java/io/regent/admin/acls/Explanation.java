package io.regent.admin.acls;

import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AclBinding;

/**
 * Whether a principal has a privilege, and why. Immutable.
 *
 * @param acls those that decide
 * @param caveats what a client cannot know, and could change the verdict
 */
public record Explanation(
        String principal,
        Privilege privilege,
        Verdict verdict,
        String reason,
        List<AclBinding> acls,
        List<String> caveats) {

    /** From the best to the worst for a client. */
    public enum Verdict {
        ALLOWED,
        UNKNOWN,
        DENIED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(privilege + " for " + principal + ": " + verdict + ". " + reason));
        lines.addAll(Output.listed(acls, acls.size(), AclText::of));
        return lines;
    }

    public Document document() {
        return Document.of("principal", principal)
                .with("operation", privilege.operation().name())
                .with("resourceType", privilege.resource().resourceType().name())
                .with("resourceName", privilege.resource().name())
                .with("verdict", verdict.toString())
                .with("reason", reason)
                .with("acls", acls.stream().map(AclText::document).toList())
                .with("caveats", caveats);
    }
}
