package io.regent.it.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * Stands in for Open Policy Agent and Keycloak. Both let alice describe and write the topic orders, and nothing else.
 */
final class PolicyServers implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    PolicyServers() throws IOException {
        server.createContext("/decision", PolicyServers::decide);
        server.createContext("/introspection", PolicyServers::introspect);
        server.createContext("/grants", PolicyServers::grant);
        server.start();
    }

    String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    private static void decide(HttpExchange exchange) throws IOException {
        JsonNode input = JSON.readTree(exchange.getRequestBody()).path("input");
        String question = Stream.of(
                        "/requestContext/principal/name", "/action/operation", "/action/resourcePattern/name")
                .map(field -> input.at(field).asText())
                .collect(Collectors.joining(" "));
        respond(exchange, 200, Map.of("result", question.matches("alice (DESCRIBE|WRITE) orders")));
    }

    private static void introspect(HttpExchange exchange) throws IOException {
        JsonNode claims = claimsIn(Utils.utf8(exchange.getRequestBody().readAllBytes()));
        respond(
                exchange,
                200,
                Map.of(
                        "active",
                        true,
                        "sub",
                        claims.get("sub"),
                        "exp",
                        claims.get("exp").asLong()));
    }

    private static void grant(HttpExchange exchange) throws IOException {
        if (claimsIn(exchange.getRequestHeaders().getFirst("Authorization"))
                .get("sub")
                .asText()
                .equals("alice")) {
            respond(exchange, 200, List.of(Map.of("rsname", "Topic:orders", "scopes", List.of("Describe", "Write"))));
        } else {
            respond(exchange, 403, Map.of("error", "access_denied"));
        }
    }

    private static JsonNode claimsIn(String textWithToken) throws IOException {
        return JSON.readTree(Base64.getUrlDecoder().decode(textWithToken.split("\\.", -1)[1]));
    }

    private static void respond(HttpExchange exchange, int status, Object body) throws IOException {
        try (exchange) {
            byte[] bytes = JSON.writeValueAsBytes(body);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
