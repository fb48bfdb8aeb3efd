package io.regent.broker.api;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.network.Request;
import java.util.List;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.requests.ExpireDelegationTokenResponse;
import org.apache.kafka.common.requests.RenewDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;

/**
 * Refuses what Kafka refuses in ZooKeeper mode without an authorizer and on a listener without authentication: ACLs, delegation
 * tokens and the new consumer protocol. Tools then show the reason, and not that the broker is too old.
 *
 * <p>Stateless; any thread may call it.
 */
final class DisabledApis {
    private static final Errors NO_TOKENS = Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    private static final long NO_EXPIRY = -1;

    private DisabledApis() {}

    static void register(ApiRouter.Builder router) {
        for (ApiKeys key : List.of(ApiKeys.DESCRIBE_ACLS, ApiKeys.CREATE_ACLS, ApiKeys.DELETE_ACLS)) {
            router.register(
                    key,
                    Rule.OPEN,
                    request ->
                            request.fail(new SecurityDisabledException("No Authorizer is configured on the broker")));
        }
        for (ApiKeys key : List.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, ApiKeys.CONSUMER_GROUP_DESCRIBE)) {
            router.register(key, Rule.OPEN, request -> request.fail(Errors.UNSUPPORTED_VERSION.exception()));
        }
        router.register(ApiKeys.CREATE_DELEGATION_TOKEN, Rule.OPEN, DisabledApis::createToken)
                .register(ApiKeys.RENEW_DELEGATION_TOKEN, Rule.OPEN, DisabledApis::renewToken)
                .register(ApiKeys.EXPIRE_DELEGATION_TOKEN, Rule.OPEN, DisabledApis::expireToken)
                .register(ApiKeys.DESCRIBE_DELEGATION_TOKEN, Rule.OPEN, request -> request.fail(NO_TOKENS.exception()));
    }

    private static void createToken(Request request) {
        CreateDelegationTokenRequestData data =
                request.body(CreateDelegationTokenRequest.class).data();
        KafkaPrincipal requester = request.context().principal;
        KafkaPrincipal owner = data.ownerPrincipalType() == null || Utils.isBlank(data.ownerPrincipalName())
                ? requester
                : new KafkaPrincipal(data.ownerPrincipalType(), data.ownerPrincipalName());
        request.reply(CreateDelegationTokenResponse.prepareResponse(
                request.header().apiVersion(), 0, NO_TOKENS, owner, requester));
    }

    private static void renewToken(Request request) {
        request.reply(new RenewDelegationTokenResponse(new RenewDelegationTokenResponseData()
                .setErrorCode(NO_TOKENS.code())
                .setExpiryTimestampMs(NO_EXPIRY)));
    }

    private static void expireToken(Request request) {
        request.reply(new ExpireDelegationTokenResponse(new ExpireDelegationTokenResponseData()
                .setErrorCode(NO_TOKENS.code())
                .setExpiryTimestampMs(NO_EXPIRY)));
    }
}
