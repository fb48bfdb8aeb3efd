package io.regent.broker.api.config;

import io.regent.broker.network.Access;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Rights to configurations: a topic's belongs to the topic, a group's to the group, every other to the cluster.
 * Stateless.
 */
final class ConfigRights {
    private ConfigRights() {}

    /**
     * A resource of an unknown type passes: it is rejected as invalid for every user.
     *
     * @throws AuthorizationException if the operation is not allowed
     */
    static void require(Access access, AclOperation operation, ResourceKind type, String name) {
        if (type == ResourceKind.TOPIC) {
            if (!access.allows(operation, ResourceType.TOPIC, name)) {
                throw Errors.TOPIC_AUTHORIZATION_FAILED.exception("The request needs " + operation + " on the topic");
            }
        } else if (type == ResourceKind.GROUP) {
            if (!access.allows(operation, ResourceType.GROUP, name)) {
                throw Errors.GROUP_AUTHORIZATION_FAILED.exception("The request needs " + operation + " on the group");
            }
        } else if (type != ResourceKind.UNKNOWN && !access.allowsOnCluster(operation)) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception("The request needs " + operation + " on the cluster");
        }
    }
}
