/**
 * This package checks and splits record batches before they are appended. Typical batches are validated in place, and
 * all others are left to Kafka's validator.
 *
 * <p>Begin with {@code BatchChecks} and {@code UsualBatch}.
 */
package io.regent.broker.log.batch;
