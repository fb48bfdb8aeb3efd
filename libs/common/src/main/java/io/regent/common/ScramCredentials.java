package io.regent.common;

import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Makes SCRAM credentials in the form that ZooKeeper stores. Any thread. */
public final class ScramCredentials {

    /** The fewest iterations that Kafka's brokers accept, and the default of its tools. */
    public static final int MIN_ITERATIONS = 4_096;

    /** The most iterations that Kafka's brokers accept. */
    public static final int MAX_ITERATIONS = 16_384;

    private ScramCredentials() {}

    /** Returns a credential with a new salt for each of these mechanisms, by the mechanism's name. */
    public static Map<String, String> of(Collection<String> mechanisms, String password, int iterations) {
        Map<String, String> credentials = new TreeMap<>();
        for (String mechanism : mechanisms) {
            try {
                ScramFormatter formatter = new ScramFormatter(ScramMechanism.forMechanismName(mechanism));
                credentials.put(
                        mechanism,
                        ScramCredentialUtils.credentialToString(formatter.generateCredential(password, iterations)));
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("this Java does not support " + mechanism, e);
            }
        }
        return credentials;
    }
}
