package io.regent.broker.assembly;

import io.regent.broker.metadata.MetadataCache;
import io.regent.metadata.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.metadata.BrokerState;

/**
 * What a started node offers to the program that embeds it. Any thread may use it.
 *
 * @param endpoints the addresses that the node advertises now
 * @param controllerId the active controller, as {@code /controller} names it
 * @param toController sends a request to the controller, with a timeout in milliseconds
 * @param isStalled whether a disk of the node has stalled
 * @param syncObstacle why the node does not count as in sync; empty from its rejoining until its shutdown
 * @param state sets the state that the node's metrics report
 * @param controlledShutdown moves the node's leaders to other brokers, and blocks meanwhile
 */
public record RunningNode(
        int id,
        Supplier<List<Endpoint>> endpoints,
        MetadataCache metadata,
        Supplier<OptionalInt> controllerId,
        BiFunction<AbstractRequest.Builder<?>, Long, CompletableFuture<ClientResponse>> toController,
        BooleanSupplier isStalled,
        Supplier<Optional<String>> syncObstacle,
        Consumer<BrokerState> state,
        Runnable controlledShutdown,
        SimulatedFaults faultInjection) {}
