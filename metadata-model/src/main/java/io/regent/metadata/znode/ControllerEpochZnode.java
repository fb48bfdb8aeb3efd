package io.regent.metadata.znode;

import java.nio.charset.StandardCharsets;

/** {@code /controller_epoch}: the controller epoch, which rises by one with each term, as a plain decimal number. */
public final class ControllerEpochZnode {

    public static final String PATH = "/controller_epoch";

    private ControllerEpochZnode() {}

    public static byte[] encode(int epoch) {
        return Integer.toString(epoch).getBytes(StandardCharsets.UTF_8);
    }

    public static int decode(byte[] data) throws BadZnodeException {
        String text = Json.text(PATH, data);
        try {
            int epoch = Integer.parseInt(text);
            if (epoch >= 0) {
                return epoch;
            }
        } catch (NumberFormatException e) {
            throw new BadZnodeException(PATH, "'" + text + "' is not a valid controller epoch");
        }
        throw new BadZnodeException(PATH, "'" + text + "' is not a valid controller epoch");
    }
}
