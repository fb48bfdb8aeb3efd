/**
 * This package runs the controller of a node: {@code ControllerNode} gives the loop its thread and its clock. The
 * folders are floors, and each uses only those below it:
 *
 * <pre>
 * link, detect, zk   sockets and ZooKeeper, behind the ports
 * loop               one thread feeds the three state machines, and carries out what they return
 * election           When does this node race for /controller, and when does it give up?
 * membership         Who is alive?
 * port, status       What does the controller need from outside, and what does it show?
 * core               What does the active controller decide?
 * </pre>
 */
package io.regent.controller;
