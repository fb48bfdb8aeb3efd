package io.regent.admin.users;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Manages users by requests to brokers. Each mechanism has its own request, since Kafka may refuse one that names a
 * user twice.
 */
public record BrokerUsers(ClusterClient cluster) implements Users {

    @Override
    public SortedMap<String, List<Credential>> list() {
        SortedMap<String, List<Credential>> users = new TreeMap<>();
        await(cluster.admin().describeUserScramCredentials().all(), "list the users")
                .forEach((name, user) -> users.put(
                        name,
                        user.credentialInfos().stream()
                                .map(info -> new Credential(
                                        info.mechanism().mechanismName(), Optional.of(info.iterations())))
                                .sorted(Comparator.comparing(Credential::mechanism))
                                .toList()));
        return users;
    }

    @Override
    public void set(String user, Map<String, Integer> iterationsByMechanism, String password) {
        iterationsByMechanism.forEach((mechanism, iterations) -> {
            ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.fromMechanismName(mechanism), iterations);
            alter(new UserScramCredentialUpsertion(user, info, password), "set the " + mechanism);
        });
    }

    @Override
    public void delete(String user, List<String> mechanisms) {
        for (String mechanism : mechanisms) {
            try {
                alter(
                        new UserScramCredentialDeletion(user, ScramMechanism.fromMechanismName(mechanism)),
                        "delete the " + mechanism);
            } catch (CommandFailure e) {
                // The client repeats a request whose response was lost, and then finds nothing to delete.
                if (!(e.getCause() instanceof ResourceNotFoundException)) {
                    throw e;
                }
            }
        }
    }

    private void alter(UserScramCredentialAlteration change, String action) {
        await(
                cluster.admin().alterUserScramCredentials(List.of(change)).all(),
                action + " password of user " + change.user());
    }

    private <T> T await(KafkaFuture<T> request, String action) {
        try {
            return cluster.await(request, action);
        } catch (CommandFailure e) {
            throw e.getCause() instanceof UnsupportedVersionException
                    ? new CommandFailure(e.getMessage() + "; with brokers before Kafka 2.7, use --zookeeper", e)
                    : e;
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
