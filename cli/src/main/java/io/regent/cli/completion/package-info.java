/** Completion scripts for shells, generated from the model of the commands. */
package io.regent.cli.completion;
