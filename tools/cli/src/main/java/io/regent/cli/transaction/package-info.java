/**
 * This package has the commands that show transactions and abort a hanging one.
 *
 * <p>Begin with {@code TransactionCommand}.
 */
package io.regent.cli.transaction;
