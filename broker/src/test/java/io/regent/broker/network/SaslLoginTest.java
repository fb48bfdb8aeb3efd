package io.regent.broker.network;

import static io.regent.broker.network.SecuredServer.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SaslLoginTest {
    @ParameterizedTest
    @CsvSource({
        "SASL_PLAINTEXT,PLAIN",
        "SASL_SSL,PLAIN",
        "SASL_PLAINTEXT,SCRAM-SHA-256",
        "SASL_SSL,SCRAM-SHA-512",
        "SSL,PLAIN"
    })
    void requestsCarry(SecurityProtocol protocol, String mechanism) throws Exception {
        try (SecuredServer server = new SecuredServer(protocol, Map.of())) {
            RequestContext context = server.requestOf(SecuredServer.login(mechanism, "alice", PASSWORD))
                    .context();
            assertThat(context.principal.getName()).isEqualTo(protocol == SecurityProtocol.SSL ? "ANONYMOUS" : "alice");
        }
    }
}
