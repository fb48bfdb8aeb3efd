package io.regent.broker.api.controller;

import io.regent.broker.plugin.PluginFailure;
import io.regent.broker.plugin.Policies;
import io.regent.controller.core.event.ControllerRequests.CreateTopics;
import io.regent.controller.core.event.ControllerRequests.NewTopic;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ControllerResponse.CreatedTopic;
import io.regent.controller.core.event.ControllerResponse.TopicsCreated;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/**
 * A controller that creates only the topics that {@code create.topic.policy.class.name} allows, also those made on
 * first use.
 *
 * <p>Thread-safe. The controller validates a request first, so that the policy sees only topics that could be created,
 * with the defaults filled in, and never runs on the controller's thread.
 */
public final class ControllerWithPolicy implements LocalController {
    private final LocalController controller;
    private final CreateTopicPolicy policy;
    private final Executor executor;

    private ControllerWithPolicy(LocalController controller, CreateTopicPolicy policy, Executor executor) {
        this.controller = controller;
        this.policy = policy;
        this.executor = executor;
    }

    /** The controller itself, if there is no policy for topics. */
    public static LocalController of(LocalController controller, Policies policies) {
        return policies.ofTopics()
                .<LocalController>map(policy -> new ControllerWithPolicy(controller, policy, policies.executor()))
                .orElse(controller);
    }

    @Override
    public CompletableFuture<ControllerResponse> request(Event.Request request) {
        if (!(request instanceof CreateTopics creation)) {
            return controller.request(request);
        }
        return controller
                .request(new CreateTopics(creation.topics(), true), TopicsCreated.class)
                .thenComposeAsync(planned -> controller.request(checked(creation, planned)), executor);
    }

    private CreateTopics checked(CreateTopics creation, TopicsCreated planned) {
        Map<String, CreatedTopic> plans = new HashMap<>();
        planned.topics().forEach(plan -> plans.put(plan.name(), plan));
        return new CreateTopics(
                creation.topics().stream()
                        .map(topic -> new NewTopic(
                                topic.name(),
                                topic.partitions(),
                                topic.replicationFactor(),
                                topic.assignments(),
                                topic.config(),
                                outcome(topic, plans.get(topic.name())),
                                topic.random()))
                        .toList(),
                creation.validateOnly());
    }

    private Outcome outcome(NewTopic topic, CreatedTopic plan) {
        if (!plan.outcome().isOk()) {
            return plan.outcome();
        }
        try {
            policy.validate(shown(topic, plan));
            return Outcome.OK;
        } catch (ConfigException invalid) {
            return refused(ErrorCode.INVALID_CONFIG, invalid);
        } catch (PluginFailure logged) {
            return Outcome.refused(ErrorCode.UNKNOWN_SERVER_ERROR, "");
        } catch (ApiException refusal) {
            short code = Errors.forException(refusal).code();
            return refused(
                    Stream.of(ErrorCode.values())
                            .filter(each -> each.code() == code)
                            .findFirst()
                            .orElse(ErrorCode.POLICY_VIOLATION),
                    refusal);
        }
    }

    private static Outcome refused(ErrorCode error, Exception why) {
        return Outcome.refused(error, Objects.toString(why.getMessage(), ""));
    }

    private static CreateTopicPolicy.RequestMetadata shown(NewTopic topic, CreatedTopic plan) {
        if (!topic.assignments().isEmpty()) {
            return new CreateTopicPolicy.RequestMetadata(topic.name(), null, null, topic.assignments(), topic.config());
        }
        short replicas = (short) plan.assignments().get(0).replicas().size();
        return new CreateTopicPolicy.RequestMetadata(
                topic.name(), plan.assignments().size(), replicas, null, topic.config());
    }

    @Override
    public boolean isActive() {
        return controller.isActive();
    }

    @Override
    public OptionalInt controllerId() {
        return controller.controllerId();
    }

    @Override
    public boolean mayHaveJustDied(int brokerId) {
        return controller.mayHaveJustDied(brokerId);
    }

    @Override
    public Set<Integer> suspected() {
        return controller.suspected();
    }
}
