/** {@code regent check}: reads a cluster without changing it, and says what would happen if a node joined it. */
package io.regent.cli.check;
