package io.regent.compatibility;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.ListenerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.StartupException;
import io.regent.testing.Signatures;
import io.regent.testing.Tables;
import org.junit.jupiter.api.Test;

/**
 * A program that was compiled against a released commit finds every public member of the classes that embed a broker.
 */
class PublicSignaturesTest {
    @Test
    void thePublicMembersAreThoseOfTheTable() {
        Tables.of(getClass(), "public-signatures.txt")
                .check(Signatures.of(
                        BrokerServer.class,
                        BrokerConfig.class,
                        ListenerConfig.class,
                        RegentConfigs.class,
                        StartupException.class));
    }
}
