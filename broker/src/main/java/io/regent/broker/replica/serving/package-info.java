/**
 * This package carries out appends, fetches, offset queries and record deletions on the replicas, including those that
 * have to wait.
 *
 * <p>Begin with {@code Appends} and {@code FetchSet}.
 */
package io.regent.broker.replica.serving;
