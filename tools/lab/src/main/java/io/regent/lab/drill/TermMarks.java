package io.regent.lab.drill;

import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.observe.ControllerWatch;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Adds the end of a controller's term and the next election to a timeline.
 *
 * <p>Any thread.
 */
final class TermMarks implements ControllerWatch.Listener {
    private final FailoverTimeline timeline;
    private final AtomicReference<ActiveController> last;

    TermMarks(FailoverTimeline timeline, ActiveController before) {
        this.timeline = timeline;
        this.last = new AtomicReference<>(before);
    }

    @Override
    public void gone(long nanos) {
        timeline.mark(Stage.CONTROLLER_GONE, nanos, "deleted from ZooKeeper");
    }

    @Override
    public void elected(ActiveController controller, long nanos) {
        ActiveController before = last.getAndSet(controller);
        // A watch that has moved to another server reports the same term again.
        if (!controller.equals(before)) {
            timeline.mark(Stage.ELECTED, nanos, controller.brokerId(), text(before, controller));
        }
    }

    static String text(ActiveController before, ActiveController controller) {
        boolean epochsKnown = before.epoch() != ActiveController.UNKNOWN_EPOCH
                && controller.epoch() != ActiveController.UNKNOWN_EPOCH;
        return "broker " + controller.brokerId()
                + (epochsKnown ? ", epoch " + before.epoch() + " → " + controller.epoch() : "");
    }
}
