package io.regent.broker.api.routing;

import io.regent.broker.network.Request;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The right that a sender needs for a request as a whole. The router checks it before it calls the handler, if the
 * broker has an authorizer.
 *
 * <p>Rules are immutable; any request thread may call them.
 */
@FunctionalInterface
public interface Rule {
    /** The request needs no right. */
    Rule OPEN = request -> {};

    /** No right covers the whole request: its handler checks each item with {@link Request#access()}. */
    Rule IN_HANDLER = request -> {};

    /** For requests that only brokers and the controller send. */
    Rule BROKERS = onCluster(AclOperation.CLUSTER_ACTION);

    /** @throws AuthorizationException if the sender lacks the right; it becomes the request's error response */
    void check(Request request);

    static Rule onCluster(AclOperation operation) {
        return request -> {
            if (!request.access().allowsOnCluster(operation)) {
                throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(
                        request.apiKey().name + " needs " + operation + " on the cluster");
            }
        };
    }

    static <T extends AbstractRequest> Rule onGroup(AclOperation operation, Class<T> type, Function<T, String> id) {
        return request -> require(
                request.access().allows(operation, ResourceType.GROUP, id.apply(request.body(type))),
                Errors.GROUP_AUTHORIZATION_FAILED);
    }

    /** Producers need WRITE on their transactional id. */
    static <T extends AbstractRequest> Rule onTransactionalId(Class<T> type, Function<T, String> id) {
        return request -> require(
                request.access()
                        .allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id.apply(request.body(type))),
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    /** Both rules; this one's error comes first. */
    default Rule and(Rule next) {
        return request -> {
            check(request);
            next.check(request);
        };
    }

    /** This rule, except for the requests that match. */
    default Rule unless(Predicate<Request> exempt) {
        return request -> {
            if (!exempt.test(request)) {
                check(request);
            }
        };
    }

    private static void require(boolean allowed, Errors denial) {
        if (!allowed) {
            throw denial.exception();
        }
    }
}
