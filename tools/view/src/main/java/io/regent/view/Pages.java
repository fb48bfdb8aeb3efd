package io.regent.view;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.regent.broker.cluster.insight.AdminEndpoint.Protection;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.view.cluster.ClientsJson;
import io.regent.view.cluster.ClusterJson;
import io.regent.view.cluster.ClusterQuery;
import io.regent.view.cluster.Lookup;
import io.regent.view.metrics.BrokerMetricsText;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the paths of the admin endpoint. Any thread.
 *
 * <p>It is read-only: methods other than GET and HEAD are rejected. Other sites can neither read the responses, as no
 * header allows it, nor show the page in a frame.
 *
 * <p>The live page draws the newest incident on two time scales: its first failover, and the whole incident. The chart
 * starts folded if nothing has happened in the incident for ten minutes. Each live broker's card names its software and
 * version. The list of recent changes has the last ten changes of the users' topics, and one row for all internal
 * topics, whose history is in the tab of topics. Only the transactions that this node coordinates are listed. The
 * section on ZooKeeper shows what the node already knows, so it causes no reads, and its znodes are marked "last known"
 * while ZooKeeper is unreachable. A page in a background tab refreshes at most every 15 s. Its links to other brokers
 * use their {@code regent.admin.listener}, with the advertised host in place of a wildcard address.
 */
final class Pages implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Pages.class);

    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String JSON = "application/json";

    /** The scripts and style sheets of the live page, which are resources of this package. */
    private static final Pattern FILE = Pattern.compile("/[a-z]+\\.(js|css)");

    private static final Map<String, String> FILE_TYPES = Map.of(
            "html",
            "text/html; charset=utf-8",
            "js",
            "text/javascript; charset=utf-8",
            "css",
            "text/css; charset=utf-8");

    /** Probes of load balancers and containers cannot always log in, and these paths show no names. */
    private static final Set<String> WITHOUT_LOGIN = Set.of("/healthz", "/readyz", "/livez", "/insyncz");

    private final BrokerInsight broker;
    private final ClusterJson cluster;
    private final ClientsJson clients;
    private final BrokerMetricsText metrics;
    private final AllowedHosts hosts;
    private final BasicLogin login;
    private final boolean hidesNames;

    Pages(
            BrokerInsight broker,
            ClusterJson cluster,
            ClientsJson clients,
            BrokerMetricsText metrics,
            AllowedHosts hosts,
            Protection protection) {
        this.broker = broker;
        this.cluster = cluster;
        this.clients = clients;
        this.metrics = metrics;
        this.hosts = hosts;
        this.login = new BasicLogin(protection.users());
        this.hidesNames = protection.hidesNames();
    }

    /** Stands in while there is no broker to show. It reveals nothing, so it checks neither host nor login. */
    static HttpHandler onlyAlive(String reason) {
        return exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Cache-Control", "no-store");
                switch (exchange.getRequestURI().getPath()) {
                    case "/healthz", "/livez" -> reply(exchange, 200, "ok");
                    default -> reply(exchange, 503, reason);
                }
            }
        };
    }

    /** Writes the body of a response. */
    @FunctionalInterface
    private interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            respond(exchange);
        } catch (IOException e) {
            LOG.debug("The client disconnected during the request for {}", exchange.getRequestURI(), e);
        } catch (RuntimeException | Error e) {
            LOG.error("Failed to serve {}", exchange.getRequestURI(), e);
            throw e;
        }
    }

    private void respond(HttpExchange exchange) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Referrer-Policy", "no-referrer");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set(
                "Content-Security-Policy",
                "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:;"
                        + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
        String path = exchange.getRequestURI().getPath();
        if (!hosts.allow(exchange.getRequestHeaders().getFirst("Host"))) {
            reply(
                    exchange,
                    421,
                    "Unknown host name. Use the IP address of this server, or a host name that the broker advertises.");
        } else if (!exchange.getRequestMethod().equals("GET")
                && !exchange.getRequestMethod().equals("HEAD")) {
            headers.set("Allow", "GET, HEAD");
            reply(exchange, 405, "Only GET and HEAD are supported.");
        } else if (!isAdmitted(exchange)) {
            headers.set("WWW-Authenticate", BasicLogin.CHALLENGE);
            reply(exchange, 401, "Log in as a user of regent.admin.users.");
        } else if (hidesNames && !WITHOUT_LOGIN.contains(path) && !path.equals("/metrics")) {
            reply(
                    exchange,
                    403,
                    "This node has an authorizer, so it shows the cluster only behind a login. Set regent.admin.users.");
        } else {
            serve(exchange, path);
        }
    }

    private boolean isAdmitted(HttpExchange exchange) {
        return WITHOUT_LOGIN.contains(exchange.getRequestURI().getPath())
                || login.admits(exchange.getRequestHeaders().getFirst("Authorization"), exchange.getRemoteAddress());
    }

    private void serve(HttpExchange exchange, String path) throws IOException {
        switch (path) {
            case "/metrics" ->
                send(exchange, 200, BrokerMetricsText.CONTENT_TYPE, out -> {
                    Writer text = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8), 1 << 16);
                    metrics.writeTo(text, hidesNames);
                    text.flush();
                });
            case "/healthz", "/livez" -> reply(exchange, 200, "ok");
            case "/insyncz" -> {
                Optional<String> obstacle = broker.syncObstacle().get();
                reply(exchange, obstacle.isEmpty() ? 200 : 503, obstacle.orElse("ok"));
            }
            case "/readyz" -> readiness(exchange);
            case "/cluster" -> json(exchange, (out, wanted) -> cluster.write(out, ClusterQuery.of(wanted)));
            case "/cluster/topics" ->
                json(exchange, (out, wanted) -> cluster.topics().writeAll(out, ClusterQuery.of(wanted)));
            case "/cluster/groups" ->
                json(exchange, (out, wanted) -> cluster.groups().writeAll(out, ClusterQuery.of(wanted)));
            case "/cluster/clients" -> clients(exchange);
            case "/cluster/disks" ->
                json(exchange, (out, wanted) -> cluster.topics().writeDisks(out));
            case "/cluster/partition" -> one(exchange, "partition", this::partition);
            case "/cluster/topic" ->
                one(
                        exchange,
                        "topic",
                        (out, wanted) ->
                                cluster.topics().writeOne(out, required(wanted, "name"), ClusterQuery.of(wanted)));
            case "/cluster/group" ->
                one(
                        exchange,
                        "group",
                        (out, wanted) ->
                                cluster.groups().writeOne(out, required(wanted, "id"), ClusterQuery.of(wanted)));
            default -> file(exchange, path);
        }
    }

    private void clients(HttpExchange exchange) throws IOException {
        if (clients.isAllowed()) {
            json(
                    exchange,
                    (out, wanted) ->
                            clients.write(out, wanted.getOrDefault("topic", "").strip(), ClusterQuery.of(wanted)));
        } else {
            reply(
                    exchange,
                    403,
                    "This node has an authorizer, so it shows clients only behind a login. Set regent.admin.users,"
                            + " or run \"regent clients\" as a user with DESCRIBE on the cluster.");
        }
    }

    private void readiness(HttpExchange exchange) throws IOException {
        if (!broker.isServing().getAsBoolean()) {
            reply(exchange, 503, "not ready: starting or shutting down");
        } else if (broker.isStalled().getAsBoolean()) {
            reply(exchange, 503, "not ready: a disk has stalled");
        } else {
            reply(exchange, 200, "ok");
        }
    }

    /**
     * Writes JSON for the parameters of a request; throws {@link IllegalArgumentException} for one that cannot be used.
     */
    @FunctionalInterface
    private interface Json {
        void write(OutputStream out, Map<String, String> parameters) throws IOException;
    }

    /** Like {@link Json}, but for a resource that may not exist. */
    @FunctionalInterface
    private interface Search {
        Lookup write(OutputStream out, Map<String, String> parameters) throws IOException;
    }

    private static void json(HttpExchange exchange, Json json) throws IOException {
        one(exchange, "path", (out, parameters) -> {
            json.write(out, parameters);
            return Lookup.FOUND;
        });
    }

    private static void one(HttpExchange exchange, String kind, Search search) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        Lookup outcome;
        try {
            outcome = search.write(body, parameters(exchange.getRequestURI().getRawQuery()));
        } catch (IllegalArgumentException e) {
            reply(exchange, 400, e.getMessage());
            return;
        }
        switch (outcome) {
            case FOUND -> send(exchange, 200, JSON, body::writeTo);
            case ABSENT -> reply(exchange, 404, "Unknown " + kind + ".");
            case NOT_KNOWN ->
                reply(exchange, 503, "This " + kind + " is not known at present; /cluster/" + kind + "s says why.");
        }
    }

    private Lookup partition(OutputStream out, Map<String, String> parameters) throws IOException {
        int number = ClusterQuery.number(parameters, "partition", 0, Integer.MAX_VALUE);
        return cluster.writePartition(out, parameters.getOrDefault("topic", ""), number) ? Lookup.FOUND : Lookup.ABSENT;
    }

    private static String required(Map<String, String> parameters, String name) {
        if (!parameters.containsKey(name)) {
            throw new IllegalArgumentException("The parameter " + name + " is required.");
        }
        return parameters.get(name);
    }

    private static Map<String, String> parameters(String query) {
        Map<String, String> parameters = new HashMap<>();
        if (query != null) {
            for (String each : query.split("&", -1)) {
                int equals = each.indexOf('=');
                if (equals > 0) {
                    parameters.put(decoded(each.substring(0, equals)), decoded(each.substring(equals + 1)));
                }
            }
        }
        return parameters;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    private static void file(HttpExchange exchange, String path) throws IOException {
        String name = path.equals("/") ? "live.html" : FILE.matcher(path).matches() ? path.substring(1) : null;
        if (name == null || Pages.class.getResource(name) == null) {
            reply(
                    exchange,
                    404,
                    "Not found. The available paths are /, /cluster, /metrics, /healthz, /readyz, /livez and /insyncz.");
            return;
        }
        try (InputStream file = Pages.class.getResourceAsStream(name)) {
            String type = FILE_TYPES.get(name.substring(name.lastIndexOf('.') + 1));
            send(exchange, 200, type, file::transferTo);
        }
    }

    /** Responds with one line of text. */
    private static void reply(HttpExchange exchange, int status, String line) throws IOException {
        send(exchange, status, TEXT, out -> out.write((line + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    private static void send(HttpExchange exchange, int status, String type, Body body) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, 0);
        try (OutputStream out = exchange.getResponseBody()) {
            body.writeTo(out);
        }
    }
}
