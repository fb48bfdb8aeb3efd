package io.regent.admin.connect;

/**
 * The active controller of a cluster, as read from ZooKeeper or from a broker.
 *
 * @param brokerId the controller's broker id, or {@link #NO_BROKER}
 * @param epoch the controller epoch, or {@link #UNKNOWN_EPOCH}: a broker's metadata does not include it
 */
public record ActiveController(int brokerId, int epoch) {
    public static final int NO_BROKER = -1;
    public static final int UNKNOWN_EPOCH = -1;

    /** There is no active controller. */
    public static final ActiveController NONE = new ActiveController(NO_BROKER, UNKNOWN_EPOCH);

    public boolean exists() {
        return brokerId != NO_BROKER;
    }

    /** The epoch for display. */
    public String epochText() {
        return epoch == UNKNOWN_EPOCH ? "?" : Integer.toString(epoch);
    }
}
