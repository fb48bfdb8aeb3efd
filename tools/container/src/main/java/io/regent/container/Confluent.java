package io.regent.container;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The variables of {@code confluentinc/cp-kafka} that are not keys of the broker. */
final class Confluent {

    private static final String SECRETS = "/etc/kafka/secrets";

    private Confluent() {}

    static void translate(Draft draft) {
        Path secrets = draft.files().path(SECRETS);
        for (String store : List.of("ssl.keystore", "ssl.truststore")) {
            secret(draft, store + ".filename", store + ".location")
                    .ifPresent(name -> draft.setDefault(
                            store + ".location", secrets.resolve(name).toString()));
        }
        for (String owner : List.of("ssl.keystore", "ssl.truststore", "ssl.key")) {
            String variable = Variables.nameOf(owner + ".credentials");
            secret(draft, owner + ".credentials", owner + ".password")
                    .ifPresent(name -> draft.setDefault(
                            owner + ".password", ContainerFiles.read(variable, secrets.resolve(name))));
        }
        draft.take("KAFKA_CUB_ZK_TIMEOUT")
                .ifPresent(seconds -> draft.setDefault("zookeeper.connection.timeout.ms", seconds.strip() + "000"));

        draft.overrides().keySet().removeIf(key -> key.startsWith("confluent."));
        draft.noEffect(
                draft.variablesLike("(KAFKA_)?CONFLUENT_.*"), "Regent has none of Confluent's additions to Kafka");
        draft.noEffect(
                draft.variablesLike("KAFKA_(JVM_PERFORMANCE|GC_LOG)_OPTS|EXTRA_ARGS"),
                "Regent chooses its own collector; give further options of the JVM in KAFKA_OPTS");
    }

    /** The name of a file among the secrets, if the broker needs it for {@code target}. */
    private static Optional<String> secret(Draft draft, String key, String target) {
        String variable = Variables.nameOf(key);
        Optional<String> name = draft.take(variable);
        if (name.isPresent() && draft.listenersWith("SSL").isEmpty()) {
            draft.noEffect(List.of(variable), "no listener uses SSL");
            return Optional.empty();
        }
        return name.filter(any -> !draft.has(target));
    }
}
