package io.regent.controller.election;

import static io.regent.common.Invariant.check;

/** Holds this node's {@link Role}, and refuses impossible transitions. */
final class CurrentRole {
    private Role role = new Role.NoSession();

    /** Counts the transitions, so that a timer can name the role in which it was set. */
    private int number;

    Role get() {
        return role;
    }

    void enter(Role next) {
        boolean isPossible = switch (next) {
            case Role.Loading loading -> role instanceof Role.Contender;
            case Role.Active active ->
                role instanceof Role.Loading loading && loading.term().equals(active.term());
            default -> !(role instanceof Role.Closed);
        };
        check(isPossible, "%s cannot follow %s", next, role);
        role = next;
        number++;
    }

    /** Wraps the event of a timer, so that the next transition cancels it. */
    ElectionEvent whileItLasts(ElectionEvent event) {
        return new ElectionEvent.InRole(number, event);
    }

    boolean hasCancelled(ElectionEvent.InRole timer) {
        return timer.roleNumber() != number;
    }
}
