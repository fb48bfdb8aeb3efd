/**
 * Compares a log's batches with its indexes and leader epochs, for the broker and for {@code regent dump}. It changes
 * no file.
 */
package io.regent.broker.log.verify;
