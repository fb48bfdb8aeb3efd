package io.regent.broker.security.acl;

import java.net.InetAddress;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Action;

/** Short forms of ACLs and of the requests that they decide. */
public final class Acls {
    private Acls() {}

    /** @param name with a trailing {@code ...} it is a prefix */
    public static ResourcePattern resource(ResourceType type, String name) {
        return name.endsWith("...")
                ? new ResourcePattern(type, name.substring(0, name.length() - 3), PatternType.PREFIXED)
                : new ResourcePattern(type, name, PatternType.LITERAL);
    }

    public static ResourcePattern topic(String name) {
        return resource(ResourceType.TOPIC, name);
    }

    public static AclBinding allow(String user, AclOperation operation, ResourcePattern resource) {
        return new AclBinding(
                resource, new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    public static AclBinding deny(String user, AclOperation operation, ResourcePattern resource) {
        return new AclBinding(resource, new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.DENY));
    }

    static RequestContext sentBy(String user) {
        return new RequestContext(
                new RequestHeader(ApiKeys.METADATA, (short) 1, "client", 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                new ListenerName("CLIENTS"),
                SecurityProtocol.SASL_SSL,
                ClientInformation.EMPTY,
                false);
    }

    static Action action(AclOperation operation, ResourcePattern resource) {
        return new Action(operation, resource, 1, true, true);
    }
}
