/** {@code regent brokers} and {@code regent clients}. */
package io.regent.cli.inventory;
