/**
 * This package feeds the membership, the election and the core on one thread, and carries out what they return.
 *
 * <p>Begin with {@code ControllerLoop}, which routes. {@code TermRunner} begins and ends each {@code ActiveTerm}, which
 * passes events to the core. Its {@code CommitQueue} writes each decision before it is announced.
 */
package io.regent.controller.loop;
