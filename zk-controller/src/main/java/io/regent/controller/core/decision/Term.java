package io.regent.controller.core.decision;

/**
 * The time in which one node is the active controller, from its election until it resigns or is replaced.
 *
 * @param controllerId the active controller's id
 * @param epoch the controller epoch that the election wrote into {@code /controller_epoch}
 * @param epochVersion the {@code dataVersion} of {@code /controller_epoch} that each write of this term checks
 */
public record Term(int controllerId, int epoch, int epochVersion) {

    @Override
    public String toString() {
        return "Controller id=" + controllerId + " epoch=" + epoch;
    }
}
