/**
 * This package ends a damaged range of an open log: by reading it again, by overwriting it with another replica's
 * batches, or by giving it up. The broker's {@code RepairJob} decides which, and fetches the batches.
 *
 * <p>Begin with {@code RangeRecheck}, {@code RangeRepair} and {@code RangeDiscard}.
 */
package io.regent.broker.log.repair;
