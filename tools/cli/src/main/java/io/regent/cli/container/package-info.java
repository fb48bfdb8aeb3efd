/**
 * The broker of the container image, which {@code dist/container/start} runs. {@link io.regent.cli.container.Setup}
 * decides what to start, and {@link io.regent.cli.container.Container} starts it.
 */
package io.regent.cli.container;
