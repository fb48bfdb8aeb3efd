package io.regent.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.FakeAuthorizer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;

class TrialQuestionTest {
    @Test
    void anAuthorizerThatHangsIsNotAwaitedForever() {
        Semaphore response = new Semaphore(0);
        Authorizer hanging = new FakeAuthorizer() {
            @Override
            public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
                response.acquireUninterruptibly();
                return List.of(AuthorizationResult.DENIED);
            }
        };
        Endpoint listener = new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "127.0.0.1", 0);

        assertThat(TrialQuestion.problem(hanging, listener, Duration.ofMillis(10)))
                .contains("no decision within 10 ms");
        response.release();
    }
}
