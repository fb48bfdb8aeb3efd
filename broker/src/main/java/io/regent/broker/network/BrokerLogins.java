package io.regent.broker.network;

import io.regent.broker.network.login.ListenerSecurity;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Decides, once for each login, whether a connection may be a broker's. Only then can its requests use what is reserved
 * for brokers.
 */
record BrokerLogins(ListenerSecurity listener, Optional<Authorizer> authorizer) {

    /**
     * Every listener counts, since brokers use different ones while the inter-broker listener is switched. Without an
     * authorizer, any client of the inter-broker listener may send a controller's requests anyway.
     */
    boolean includes(AuthorizableRequestContext login) {
        if (authorizer.isPresent()) {
            try {
                return new Access(authorizer, login).unaudited().allowsOnCluster(AclOperation.CLUSTER_ACTION);
            } catch (ApiException e) {
                // Kafka asks nothing at a login, so the login stands. Each request is still authorized by itself.
                return false;
            }
        }
        KafkaPrincipal principal = login.principal();
        if (!listener.settings().interBroker() && !listener.isOfNode(principal)) {
            return false;
        }
        return !listener.settings().identifiesClients()
                || !(principal.equals(KafkaPrincipal.ANONYMOUS) || principal.tokenAuthenticated());
    }
}
