package io.regent.broker.cluster;

import io.regent.broker.BrokerConfig;
import io.regent.broker.ListenerConfig;
import io.regent.metadata.Endpoint;
import java.util.List;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.network.ListenerName;

/** Computes the endpoints that a broker registers in ZooKeeper. Pure functions. */
public final class AdvertisedEndpoints {
    private AdvertisedEndpoints() {}

    /** @param boundPort returns the port to which a listener is bound, which replaces an advertised port 0 */
    public static List<Endpoint> of(BrokerConfig config, ToIntFunction<ListenerName> boundPort) {
        return config.advertisedListeners().stream()
                .map(advertised -> {
                    ListenerName name = ListenerConfig.nameOf(advertised);
                    int port = advertised.port() == 0 ? boundPort.applyAsInt(name) : advertised.port();
                    return new Endpoint(name.value(), advertised.securityProtocol().name, advertised.host(), port);
                })
                .toList();
    }
}
