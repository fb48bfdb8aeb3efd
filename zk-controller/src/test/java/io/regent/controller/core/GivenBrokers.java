package io.regent.controller.core;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Registrations of brokers, for tests that need only a few of the fields. */
public final class GivenBrokers {

    private static final int NO_JMX = -1;
    private static final int VERSION = 5;

    private GivenBrokers() {}

    public static BrokerRegistration broker(int id, long epoch, Endpoint... endpoints) {
        return new BrokerRegistration(id, epoch, List.of(endpoints), Optional.empty(), NO_JMX, Map.of(), 0, VERSION);
    }

    /** The endpoint of a PLAINTEXT listener on this machine. */
    public static Endpoint plaintext(int port) {
        return new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", port);
    }
}
