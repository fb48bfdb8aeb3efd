/**
 * The coordinator of classic, consumer and streams groups. It runs Kafka 4's state machine, also called the shard, over
 * the logs of {@code __consumer_offsets}. Only this package and those below it use Kafka 4's relocated classes.
 *
 * <p>Begin with {@code LocalGroupCoordinator}, which has a {@code GroupPartition} for each partition that this broker
 * leads. Requests arrive through {@code GroupRequests}, {@code ModernGroupHeartbeats} and {@code GroupDescriptions},
 * and {@code GroupWriter} decides when their changes take effect. The broker implements {@code OffsetsTopic},
 * {@code GroupContext}, {@code GroupClient} and {@code FeatureGate}. Commands and the live page read groups with
 * {@code CoordinatorClient}.
 */
package io.regent.broker.group;
