package io.regent.cli.quota;

import io.regent.admin.common.CommandFailure;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import picocli.CommandLine.Option;

/** The options that say whose quotas are meant. Filled by the command line; one thread. */
final class EntityOptions {
    @Option(
            names = {"-u", "--user"},
            paramLabel = "NAME",
            description = "A user.")
    private String user;

    @Option(names = "--default-user", description = "Each user without a quota of its own.")
    private boolean defaultUser;

    @Option(names = "--client", paramLabel = "ID", description = "A client id, alone or of a user.")
    private String client;

    @Option(names = "--default-client", description = "Each client id without a quota of its own.")
    private boolean defaultClient;

    @Option(names = "--ip", paramLabel = "IP", description = "A client's address.")
    private String ip;

    @Option(names = "--default-ip", description = "Each address without a quota of its own.")
    private boolean defaultIp;

    /** The entity has no parts if no option is given. */
    ClientQuotaEntity get() {
        Map<String, String> parts = new HashMap<>(part(ClientQuotaEntity.USER, "user", user, defaultUser));
        parts.putAll(part(ClientQuotaEntity.CLIENT_ID, "client", client, defaultClient));
        parts.putAll(part(ClientQuotaEntity.IP, "ip", ip, defaultIp));
        if (parts.containsKey(ClientQuotaEntity.IP) && parts.size() > 1) {
            throw new CommandFailure("an address cannot be combined with a user or a client id");
        }
        return new ClientQuotaEntity(parts);
    }

    private static Map<String, String> part(String type, String option, String name, boolean isDefault) {
        if (name != null && isDefault) {
            throw new CommandFailure("give either --" + option + " or --default-" + option);
        }
        // Kafka's tool takes an empty name for the default, so an unset variable in a script would limit everyone.
        if (name != null && name.isEmpty()) {
            throw new CommandFailure("--" + option + " is empty; give a name, or --default-" + option);
        }
        return name != null || isDefault ? Collections.singletonMap(type, name) : Map.of();
    }

    ClientQuotaEntity required() {
        ClientQuotaEntity entity = get();
        if (entity.entries().isEmpty()) {
            throw new CommandFailure("give --user, --client or --ip, or a default such as --default-user");
        }
        return entity;
    }

    /** Refuses names that brokers would store, but that would limit nobody. */
    void requireEffectiveNames() {
        if (user != null && user.startsWith("User:")) {
            throw new CommandFailure("quotas name a user without its type; leave out 'User:'");
        }
        if (Stream.of(user, client, ip)
                .anyMatch(name -> name != null && (name.endsWith("*") || name.equals("<default>")))) {
            throw new CommandFailure("quotas have no patterns; give a whole name, or a default such as --default-user");
        }
    }
}
