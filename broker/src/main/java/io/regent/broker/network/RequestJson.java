package io.regent.broker.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.common.Printable;
import java.util.Set;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequestResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Describes requests in the JSON of Kafka's request log, without records and secrets. Pure.
 *
 * <p>Records appear only as their size. All other binary fields are hidden, since they include passwords, salts and the
 * HMACs of tokens. Strings are escaped and truncated.
 */
final class RequestJson {
    /** What Kafka logs in place of a missing body. */
    static final String NO_BODY = "\"\"";

    /** Any setting may be the password of a plug-in, and an error message may quote the value that it refuses. */
    private static final Set<String> HIDDEN_STRINGS = Set.of("value", "errorMessage", "tokenId");

    private RequestJson() {}

    /** Describes a body with the converter that Kafka generates for it. Those of {@link Kafka4Api} are left out. */
    static String body(AbstractRequestResponse body, short version) {
        try {
            ApiMessage data = body.data();
            Object json = Class.forName(data.getClass().getName() + "JsonConverter")
                    .getMethod("write", data.getClass(), short.class, boolean.class)
                    .invoke(null, data, version, /* serializeRecords */ false);
            return safe("", (JsonNode) json).toString();
        } catch (ReflectiveOperationException | RuntimeException notConvertible) {
            return NO_BODY;
        }
    }

    static String line(RequestContext context, String request, String response, RequestTimes times) {
        ObjectNode line = JsonNodeFactory.instance.objectNode().put("isForwarded", false);
        ObjectNode header = line.putObject("requestHeader")
                .put("requestApiKey", context.header.data().requestApiKey())
                .put("requestApiVersion", context.header.apiVersion())
                .put("correlationId", context.correlationId())
                .put("clientId", context.clientId())
                .put(
                        "requestApiKeyName",
                        Kafka4Api.of(context.header)
                                .map(Kafka4Api::name)
                                .orElse(context.header.apiKey().name()));
        if (context.header.isApiVersionDeprecated()) {
            header.put("requestApiVersionDeprecated", true);
        }
        line.putRawValue("request", new RawValue(request))
                .putRawValue("response", new RawValue(response))
                .put("connection", context.connectionId)
                .put("totalTimeMs", toMs(times.total()))
                .put("requestQueueTimeMs", toMs(times.queued()))
                .put("localTimeMs", toMs(times.local()))
                .put("remoteTimeMs", toMs(times.remote()))
                .put("throttleTimeMs", times.throttledMs())
                .put("responseQueueTimeMs", toMs(times.responseQueued()))
                .put("sendTimeMs", toMs(times.sending()))
                .put("securityProtocol", context.securityProtocol.name)
                .put("principal", context.principal.getPrincipalType() + ":" + context.principal.getName())
                .put("listener", context.listenerName.value())
                .putObject("clientInformation")
                .put("softwareName", context.clientInformation.softwareName())
                .put("softwareVersion", context.clientInformation.softwareVersion());
        return safe("", line).toString();
    }

    private static JsonNode safe(String field, JsonNode node) {
        if (node.isBinary() || (node.isTextual() && HIDDEN_STRINGS.contains(field))) {
            return TextNode.valueOf(Password.HIDDEN);
        }
        if (node instanceof ObjectNode object) {
            object.properties().forEach(each -> each.setValue(safe(each.getKey(), each.getValue())));
        } else if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, safe(field, array.get(i)));
            }
        }
        return node.isTextual() ? TextNode.valueOf(Printable.forLog(node.textValue())) : node;
    }

    private static double toMs(long nanos) {
        long micros = Math.max(0, nanos) / 1_000;
        return micros / 1_000.0;
    }
}
