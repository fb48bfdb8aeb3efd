/**
 * The broker of the container image, after {@code dist/container/start} has turned variables into keys. {@link
 * io.regent.cli.container.Setup} decides what to start, and {@link io.regent.cli.container.Container} starts it.
 */
package io.regent.cli.container;
