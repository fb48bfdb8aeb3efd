/**
 * An exhaustive search of a small world. {@link io.regent.controller.search.Search} tries every order of
 * {@link io.regent.controller.search.Step}s on a {@link io.regent.controller.search.Cluster} under Regent's real
 * controller, and checks each {@link io.regent.controller.search.Property}.
 * {@code docs/development/scenarios.md#the-search} describes the model and its limits.
 */
package io.regent.controller.search;
