package io.regent.it.conformance;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Sends the requests of scripts to one cluster as several users. A request that only reads is sent by all. Any other is
 * sent by one after the other, until one is not denied, so that it takes effect once and the script can continue. One
 * thread at a time.
 */
public final class ScriptUsers implements AutoCloseable {
    private static final Set<ApiKeys> READING = EnumSet.of(
            ApiKeys.API_VERSIONS,
            ApiKeys.METADATA,
            ApiKeys.DESCRIBE_CLUSTER,
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.LIST_GROUPS,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ApiKeys.DESCRIBE_ACLS,
            ApiKeys.DESCRIBE_DELEGATION_TOKEN);
    private static final short FIRST_METADATA_THAT_MAY_NOT_CREATE = 4;
    private static final Pattern USES_FETCH_SESSION = Pattern.compile("sessionId|sessionEpoch:0");

    private final SequencedMap<String, ScriptClient> clients = new LinkedHashMap<>();

    /**
     * @param ports of a SASL_PLAINTEXT listener, by broker id
     * @param users from the fewest rights to the most; the last is a super user
     */
    public ScriptUsers(Map<Integer, Integer> ports, Path directory, List<String> users, Duration timeout) {
        Variables shared = new Variables(ports, directory);
        users.forEach(user -> clients.put(user, new ScriptClient(ports, shared, Optional.of(user), timeout)));
    }

    /** For each user, the fields of each step's response. A step that a user has not sent has none. */
    public Map<String, List<Map<String, String>>> run(Script script) {
        Map<String, List<Map<String, String>>> byUser = new HashMap<>();
        for (Step step : script.steps()) {
            Map<String, Map<String, String>> responses = run(step);
            clients.keySet()
                    .forEach(user -> byUser.computeIfAbsent(user, name -> new ArrayList<>())
                            .add(responses.getOrDefault(user, Map.of())));
        }
        return byUser;
    }

    private Map<String, Map<String, String>> run(Step step) {
        Map<String, Map<String, String>> responses = new HashMap<>();
        String superUser = clients.lastEntry().getKey();
        if (step.has("as")) {
            step.words("as")
                    .forEach(user -> responses.put(user, clients.get(user).responseTo(step)));
        } else if (belongsToOneUser(step)) {
            responses.put(superUser, clients.get(superUser).responseTo(step));
        } else if (onlyReads(step)) {
            // The super user comes first, and waits for what the step waits for.
            clients.reversed()
                    .forEach((user, client) ->
                            responses.put(user, client.responseTo(user.equals(superUser) ? step : step.once())));
        } else {
            for (var client : clients.entrySet()) {
                Map<String, String> response = client.getValue().responseTo(step);
                responses.put(client.getKey(), response);
                if (!ScriptClient.isDenial(response) && !"closed".equals(response.get("connection"))) {
                    break;
                }
            }
        }
        return responses;
    }

    private static boolean belongsToOneUser(Step step) {
        return step.has("later")
                || step.has("collect")
                || USES_FETCH_SESSION.matcher(step.defaults() + step.fields()).find();
    }

    private static boolean onlyReads(Step step) {
        boolean mayCreate = step.api().is(ApiKeys.METADATA)
                && (step.version() < FIRST_METADATA_THAT_MAY_NOT_CREATE
                        || step.fields().contains("allowAutoTopicCreation"));
        return (READING.stream().anyMatch(step.api()::is) || step.api().name().endsWith("GroupDescribe")) && !mayCreate;
    }

    @Override
    public void close() throws IOException {
        for (ScriptClient client : clients.values()) {
            client.close();
        }
    }
}
