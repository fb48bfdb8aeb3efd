/**
 * This package runs and audits a drill's transactional load. Workers read orders from one topic, and book them as
 * transfers between the partitions of a second topic.
 *
 * <p>Begin with {@code TransferWorker} and {@code TransferAudit}.
 */
package io.regent.lab.drill.transfer;
