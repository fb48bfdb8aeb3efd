/**
 * This package fetches records from leaders and applies them to the logs of this broker's followers.
 *
 * <p>Begin with {@code FetcherThread}, {@code FollowedPartitions} and {@code PartitionReplication}.
 */
package io.regent.broker.replica.fetcher;
