package io.regent.controller.election;

import io.regent.controller.membership.Peers;
import io.regent.controller.port.Connections;
import java.util.List;
import java.util.Set;

/**
 * One call of {@link Election#step}: what holds during it, and the effects that it has had so far.
 *
 * @param pending the timers that {@link #afterUnlessPending} has set in any step, and that have not fired
 */
record ElectionStep(
        Peers peers,
        long nowMs,
        Connections connections,
        Set<ElectionEvent.Timer> pending,
        List<ElectionEffect> effects) {
    void add(ElectionEffect effect) {
        effects.add(effect);
    }

    void after(long delayMs, ElectionEvent event) {
        add(new ElectionEffect.SetTimer(delayMs, event));
    }

    void afterUnlessPending(long delayMs, ElectionEvent.Timer timer) {
        if (pending.add(timer)) {
            after(delayMs, timer);
        }
    }
}
