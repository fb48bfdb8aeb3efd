/**
 * This package finds the transactions that partitions have open, judges whether they hang, and counts their records.
 *
 * <p>Begin with {@code TransactionSearch}.
 */
package io.regent.admin.transactions;
