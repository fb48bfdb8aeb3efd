/**
 * An exhaustive search of a small world, which shows that Regent is never worse than Apache Kafka. {@link
 * io.regent.controller.search.Search} tries every order of {@link io.regent.controller.search.Step}s on a {@link
 * io.regent.controller.search.Trial}: a {@link io.regent.controller.search.Cluster} under Regent's real controller, and the same
 * cluster as Kafka would run it. {@code docs/design/decisions/search.md} describes the model and its limits.
 */
package io.regent.controller.search;
