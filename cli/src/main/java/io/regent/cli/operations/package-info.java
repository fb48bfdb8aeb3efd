/** What the commands for plans and maintenance share: the connection to a running cluster, waiting, and output. */
package io.regent.cli.operations;
