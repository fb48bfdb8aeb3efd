package io.regent.controller.membership;

import io.regent.controller.port.Connections;
import java.util.List;

/** One call of {@link Membership#step}: what holds during it, and the effects that it has had so far. */
record MembershipStep(long nowMs, Connections connections, List<MembershipEffect> effects) {
    void add(MembershipEffect effect) {
        effects.add(effect);
    }

    void after(long delayMs, MembershipEvent event) {
        add(new MembershipEffect.SetTimer(delayMs, event));
    }
}
