package kafka.security.authorizer;

import com.google.common.collect.Maps;
import io.regent.broker.cluster.store.SharedStores;
import io.regent.broker.security.acl.StoredAclAuthorizer;

/**
 * The built-in authorizer under Kafka's name, for plug-ins that delegate to Kafka's class or extend it. If
 * {@code CLASSPATH} has Kafka's own class, plug-ins get that one.
 */
public class AclAuthorizer extends StoredAclAuthorizer {
    public AclAuthorizer() {
        super(config -> SharedStores.ofAcls(Maps.transformValues(config, String::valueOf)));
    }
}
