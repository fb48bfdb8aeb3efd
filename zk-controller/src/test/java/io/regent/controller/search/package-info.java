/**
 * An exhaustive search of a small world. {@link io.regent.controller.search.Search} tries every order of
 * {@link io.regent.controller.search.Step}s on a {@link io.regent.controller.search.Cluster} under Regent's real
 * controller, and checks each {@link io.regent.controller.search.Property}.
 *
 * <p>It checks the guarantees of docs/reference/guarantees.md, and that a provably better log wins. Kafka's controller
 * and the brokers of Regent and of Kafka 3.9, 3.0 and 2.4 are models. Faults include kills, pauses, cuts, expired
 * sessions, damaged logs, power cuts and operators' changes. A history in CI has two faults of any kind and two
 * records, or up to five faults of chosen kinds; {@code SearchTest} has the bounds.
 *
 * <p>{@code KafkaModelIT} checks the model against Kafka 3.9.2 in ten histories, which have no pauses, cuts, failed
 * directories, deletions, consumers or older brokers. The search itself has no late or lost requests, fences,
 * {@code acks=1} or moving sessions. It never cuts off the controller, and a cut from the leader alone stops only
 * fetches. The roll call and most of a starting broker's wait are models. An accusation succeeds at once, and in one
 * setup of two nodes also against a live node. Its brokers report no storage ids and do not flush before a commit, so
 * only the simulator checks the wait for all replicas and what a power cut may lose.
 */
package io.regent.controller.search;
