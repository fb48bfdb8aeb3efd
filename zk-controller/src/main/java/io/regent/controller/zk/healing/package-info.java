/**
 * This package carries out the decisions of healing on the active controller, by storing plans and reports in
 * ZooKeeper.
 *
 * <p>Begin with {@code HealingCheck}, which gets its thread and clocks from its caller, so that the simulator can run
 * it too. In a real node, {@code Healer} runs it periodically.
 */
package io.regent.controller.zk.healing;
