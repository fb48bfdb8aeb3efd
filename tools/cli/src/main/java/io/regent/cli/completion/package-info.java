/**
 * This package generates shell completion scripts from the definitions of the commands.
 *
 * <p>Begin with {@code CompletionCommand}.
 */
package io.regent.cli.completion;
