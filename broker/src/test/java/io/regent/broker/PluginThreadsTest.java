package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.network.TestClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class PluginThreadsTest {
    private static final Set<String> THREADS = ConcurrentHashMap.newKeySet();

    /** Notes the threads on which it judges Metadata requests. */
    public static final class Watching extends FakeAuthorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
            if (context.requestType() == ApiKeys.METADATA.id && "test-client".equals(context.clientId())) {
                THREADS.add(Thread.currentThread().getName());
            }
            return super.authorize(context, actions);
        }
    }

    @Test
    void aPluginAuthorizerNeverJudgesMetadataRequestsOnANetworkThread(@TempDir Path dir) throws Exception {
        FakeAuthorizer.grantAll();
        try (TestCluster cluster = new TestCluster(dir)) {
            BrokerServer broker = cluster.start(1, Map.of("authorizer.class.name", Watching.class.getName()));
            try (TestClient client = new TestClient(Utils.getPort(TestCluster.address(broker)))) {
                for (int i = 0; i < 20; i++) {
                    client.call(new MetadataRequest.Builder(List.of("orders"), false).build(), i);
                }
            }
        }

        assertThat(THREADS).isNotEmpty().noneMatch(name -> name.startsWith("network-"));
    }
}
