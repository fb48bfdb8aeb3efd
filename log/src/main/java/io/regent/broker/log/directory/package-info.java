/** One log directory: its identity, its checkpoint files, its failure. */
package io.regent.broker.log.directory;
