/** Carries out the decisions of healing in ZooKeeper. Threads and clocks are the caller's, so that the simulator runs it too. */
package io.regent.controller.zk.healing;
