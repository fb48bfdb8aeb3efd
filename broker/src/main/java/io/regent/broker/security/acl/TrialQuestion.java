package io.regent.broker.security.acl;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * One question to an authorizer that has just started. Many load their libraries only for their first decision, so a
 * start alone proves little. The user is no super user, for whom they take a short cut.
 */
final class TrialQuestion {
    private static final String USER = "regent-trial";

    private TrialQuestion() {}

    /**
     * Returns why the authorizer has neither allowed nor denied, if the cause may pass, such as a policy server that is
     * down. A broker that refused to start then would prolong the outage.
     *
     * @throws LinkageError if classes are missing or do not fit each other, which lasts as long as the JVM
     */
    static Optional<String> problem(Authorizer authorizer, Endpoint listener, Duration timeout) {
        FutureTask<Void> question = new FutureTask<>(() -> ask(authorizer, listener), null);
        // The thread is never interrupted, since that could break a class that the plug-in is initializing.
        Thread.ofPlatform().daemon().name("authorizer-trial").start(question);
        try {
            Uninterruptibles.getUninterruptibly(question, timeout);
            return Optional.empty();
        } catch (TimeoutException e) {
            return Optional.of("no decision within " + timeout.toMillis() + " ms");
        } catch (ExecutionException e) {
            for (Throwable cause : Throwables.getCausalChain(e)) {
                if (cause instanceof LinkageError lasting) {
                    throw lasting;
                }
            }
            return Optional.of(Throwables.getRootCause(e).toString());
        }
    }

    private static void ask(Authorizer authorizer, Endpoint listener) {
        RequestContext context = new RequestContext(
                new RequestHeader(ApiKeys.DESCRIBE_CLUSTER, (short) 0, USER, 0),
                USER,
                InetAddress.getLoopbackAddress(),
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, USER),
                new ListenerName(listener.listenerName().orElseThrow()),
                listener.securityProtocol(),
                ClientInformation.EMPTY,
                false);
        ResourcePattern cluster = new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL);
        var _ = authorizer.authorize(context, List.of(new Action(AclOperation.DESCRIBE, cluster, 1, false, false)));
    }
}
