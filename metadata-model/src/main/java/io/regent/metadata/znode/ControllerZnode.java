package io.regent.metadata.znode;

/** {@code /controller}, ephemeral: the active controller. */
public final class ControllerZnode {

    public static final String PATH = "/controller";

    private static final int FORMAT_VERSION = 2;
    private static final int NO_KRAFT = -1;

    private ControllerZnode() {}

    /**
     * The content of the znode.
     *
     * @param brokerId the id of the active controller
     * @param timestampMs when it was elected, by its own clock
     * @param kraftControllerEpoch the epoch of a KRaft controller that has taken over, or -1 (KIP-866)
     */
    public record Content(int brokerId, long timestampMs, int kraftControllerEpoch) {

        /**
         * Whether a KRaft controller wrote it. Then the znode is persistent, and no ZooKeeper-mode node may replace it.
         */
        public boolean isKRaft() {
            return kraftControllerEpoch > NO_KRAFT;
        }
    }

    public static byte[] encode(int brokerId, long timestampMs) {
        return encode(new Content(brokerId, timestampMs, NO_KRAFT));
    }

    static byte[] encode(Content content) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeNumberField("brokerid", content.brokerId());
            json.writeStringField("timestamp", Long.toString(content.timestampMs()));
            json.writeNumberField("kraftControllerEpoch", content.kraftControllerEpoch());
        });
    }

    /** Reads version 2, and 1, which has no KRaft epoch. */
    public static Content decode(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(PATH, data);
        return new Content(
                tree.integer("brokerid"),
                tree.has("timestamp") ? tree.numberInText("timestamp") : 0,
                tree.optionalInteger("kraftControllerEpoch", NO_KRAFT).orElse(NO_KRAFT));
    }
}
