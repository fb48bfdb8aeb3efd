/**
 * This package manages the log directories: their locks, identities, checkpoint files and clean-shutdown markers.
 *
 * <p>Begin with {@code LogDirectories} and {@code LogDirectory}.
 */
package io.regent.broker.log.directory;
