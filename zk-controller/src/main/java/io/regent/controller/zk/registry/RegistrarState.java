package io.regent.controller.zk.registry;

import io.regent.common.Invariant;

/**
 * The state of a {@link BrokerRegistrar}: whether the ZooKeeper session holds the node's registration, and whether a
 * check is running. A check reads the registration, and writes it if necessary. Immutable and pure.
 *
 * <pre>
 * Unregistered to Registering   when a check is requested
 * Registering  to Registered    when the check has created or found this session's registration
 *              to Unregistered  when the check has failed, or has to wait for another process or a controller
 * Registered   to Verifying     when a check is requested
 * Verifying    to Registering   when the check finds that the registration is gone
 *              to Registered    when the check has found it, or has failed: a failure does not prove a loss
 * any of these to Unregistered  when a session begins or expires
 *              to Stopped       when the node unregisters, or finds its id taken at its start
 * </pre>
 *
 * <p>There are two invariants. One check runs at a time, so a request during a check only marks that check for
 * repetition, and no result arrives between checks. No transition leaves {@code Stopped}.
 */
sealed interface RegistrarState {
    record Unregistered() implements RegistrarState {}

    record Registering(boolean mustRepeat) implements RegistrarState {}

    record Registered() implements RegistrarState {}

    record Verifying(boolean mustRepeat) implements RegistrarState {}

    record Stopped() implements RegistrarState {}

    default boolean isRegistered() {
        return this instanceof Registered || this instanceof Verifying;
    }

    /** Whether a new check may start. */
    default boolean isIdle() {
        return this instanceof Unregistered || this instanceof Registered;
    }

    /** Whether another check was requested during the running one, which may have read outdated znodes. */
    default boolean mustRepeat() {
        return false;
    }

    default RegistrarState sessionChanged() {
        return unlessStopped(new Unregistered());
    }

    default RegistrarState checkRequested() {
        return unlessStopped(isRegistered() ? new Verifying(!isIdle()) : new Registering(!isIdle()));
    }

    default RegistrarState foundMissing() {
        return afterResult(new Registering(mustRepeat()));
    }

    default RegistrarState checkSucceeded() {
        return afterResult(new Registered());
    }

    default RegistrarState checkFailed() {
        return afterResult(isRegistered() ? new Registered() : new Unregistered());
    }

    private RegistrarState afterResult(RegistrarState next) {
        Invariant.check(!isIdle(), "A check of the registration has a result only while it is running");
        return unlessStopped(next);
    }

    private RegistrarState unlessStopped(RegistrarState next) {
        return this instanceof Stopped ? this : next;
    }
}
