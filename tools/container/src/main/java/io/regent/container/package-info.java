/**
 * The broker of the container image, which {@code dist/container/start} runs. {@link io.regent.container.Setup} decides
 * what to start, and {@link io.regent.container.Container} starts it.
 */
package io.regent.container;
