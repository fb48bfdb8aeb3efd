package io.regent.container;

import io.regent.admin.common.CommandFailure;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The variables of {@code wurstmeister/kafka} that are not keys of the broker; some were keys until Kafka 3.0. */
final class Wurstmeister {

    private static final String PLAINTEXT = "PLAINTEXT";

    private Wurstmeister() {}

    /**
     * Whether the container relies on something that only this image offers. Listeners and ports do not show that,
     * since clusters of any image have them. To be called before {@link #translate}.
     */
    static boolean isMeant(Draft draft) {
        return draft.has("create.topics")
                || (!draft.has(Draft.ADVERTISED_LISTENERS)
                        && (draft.has("advertised.host.name") || draft.has("advertised.port")))
                || !draft.variablesLike("(HOSTNAME|PORT|RACK|BROKER_ID)_COMMAND")
                        .isEmpty()
                || draft.files().mounts().stream()
                        .map(ContainerFiles.Mount::point)
                        .anyMatch(point -> point.endsWith("docker.sock")
                                || (point.startsWith(draft.files().path("/kafka")) && !draft.has("log.dirs")));
    }

    static void translate(Draft draft) {
        var _ = draft.take("KAFKA_BROKER_ID_COMMAND");
        if (!draft.has("broker.id")) {
            output(draft, "KAFKA_BROKER_ID_COMMAND")
                    .or(() -> output(draft, "BROKER_ID_COMMAND"))
                    .ifPresent(id -> draft.setDefault("broker.id", id));
        }
        if (!draft.has("broker.rack")) {
            output(draft, "RACK_COMMAND").ifPresent(rack -> draft.setDefault("broker.rack", rack));
        }
        listen(draft);
        advertise(draft);
    }

    /** What the command in a variable has printed; empty if the variable is not set. */
    private static Optional<String> output(Draft draft, String variable) {
        Optional<String> output =
                Optional.ofNullable(draft.variables().get(variable)).map(String::strip);
        if (output.filter(String::isEmpty).isPresent()) {
            throw new CommandFailure(variable + " printed nothing; correct the command, or remove the variable");
        }
        return output;
    }

    private static void listen(Draft draft) {
        Optional<String> host = draft.take("KAFKA_HOST_NAME");
        Optional<String> port = port(draft, "KAFKA_PORT");
        if (draft.has(Draft.LISTENERS)) {
            if (port.isPresent()
                    && draft.listeners().stream().noneMatch(each -> each.port().equals(port.get()))) {
                draft.noEffect(List.of("KAFKA_PORT"), "the listeners have their own ports");
            }
            host.ifPresent(any -> draft.noEffect(List.of("KAFKA_HOST_NAME"), "the listeners have their own hosts"));
        } else if (host.isPresent() || port.isPresent()) {
            draft.setDefault(Draft.LISTENERS, PLAINTEXT + "://" + host.orElse("") + ":" + port.orElse("9092"));
        }
    }

    private static void advertise(Draft draft) {
        Optional<String> named = draft.take("KAFKA_ADVERTISED_HOST_NAME").map(String::strip);
        Optional<String> port = port(draft, "KAFKA_ADVERTISED_PORT");
        boolean isAdvertised = draft.has(Draft.ADVERTISED_LISTENERS);
        if (isAdvertised
                || draft.listeners().stream().noneMatch(each -> each.name().equals(PLAINTEXT))) {
            draft.noEffect(
                    draft.variablesLike("KAFKA_(CFG_)?ADVERTISED_(HOST_NAME|PORT)"),
                    isAdvertised
                            ? "advertised.listeners is set"
                            : "no listener is named PLAINTEXT; set KAFKA_ADVERTISED_LISTENERS");
            return;
        }
        Optional<String> host = named.or(() -> output(draft, "HOSTNAME_COMMAND"));
        if (host.isPresent() || port.isPresent()) {
            draft.setDefault(
                    Draft.ADVERTISED_LISTENERS,
                    draft.listeners().stream()
                            .map(each -> each.at(
                                    host.orElse(each.bindsAllAddresses() ? "" : each.host()),
                                    port.filter(any -> each.name().equals(PLAINTEXT))
                                            .orElse(each.port())))
                            .collect(Collectors.joining(",")));
        }
    }

    private static Optional<String> port(Draft draft, String variable) {
        return draft.take(variable).map(text -> Integer.toString(Setup.port(variable, text)));
    }
}
