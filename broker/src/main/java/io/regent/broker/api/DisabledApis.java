package io.regent.broker.api;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Refuses the new consumer protocol, as Kafka does in ZooKeeper mode. Stateless; any thread may call it. */
final class DisabledApis {
    private DisabledApis() {}

    static void register(ApiRouter.Builder router) {
        for (ApiKeys key : List.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, ApiKeys.CONSUMER_GROUP_DESCRIBE)) {
            router.register(key, Rule.OPEN, request -> request.fail(Errors.UNSUPPORTED_VERSION.exception()));
        }
    }
}
