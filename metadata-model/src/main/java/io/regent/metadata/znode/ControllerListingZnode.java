package io.regent.metadata.znode;

import io.regent.metadata.BrokerRegistration;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * {@code /brokers/ids/N}, ephemeral, of an active controller that is no broker. Kafka up to 2.8 reads the controller's
 * address there. It is a {@link BrokerZnode} that begins with one more field, which Kafka ignores.
 */
public final class ControllerListingZnode {
    private static final String START = "{\"regent_controller_only\":true,";

    /** The last format without features. */
    private static final int VERSION = 4;

    private ControllerListingZnode() {}

    public static byte[] encode(BrokerRegistration node) {
        byte[] registration = BrokerZnode.encode(new BrokerRegistration(
                node.id(),
                node.epoch(),
                node.endpoints(),
                node.rack(),
                node.jmxPort(),
                Map.of(),
                node.timestampMs(),
                VERSION));
        return (START + new String(registration, StandardCharsets.UTF_8).substring(1)).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Whether this data of a child of {@code /brokers/ids}, which may be null, is a listing and so not a broker's
     * registration.
     */
    public static boolean matches(byte[] data) {
        return data != null && new String(data, StandardCharsets.UTF_8).startsWith(START);
    }
}
