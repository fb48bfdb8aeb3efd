package io.regent.metadata;

/**
 * The header of the latest LeaderAndIsr request that named a broker as the leader of a partition.
 *
 * @param brokerEpoch the registration of the broker for which the request was sent
 * @param controllerId the controller that sent it
 * @param controllerEpoch the term in which it was sent
 */
public record LeaderConfirmation(long brokerEpoch, int controllerId, int controllerEpoch) {

    /** No controller has named the broker as the leader. */
    public static final LeaderConfirmation NONE = new LeaderConfirmation(-1, -1, -1);

    /**
     * The confirmation after a further request. A request for an earlier registration may arrive late, and revokes
     * nothing.
     */
    public LeaderConfirmation followedBy(LeaderConfirmation next) {
        return next.brokerEpoch >= brokerEpoch
                ? next
                : new LeaderConfirmation(brokerEpoch, next.controllerId, next.controllerEpoch);
    }
}
