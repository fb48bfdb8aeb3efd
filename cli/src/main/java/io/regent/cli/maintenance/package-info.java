/** {@code regent maintenance}: whether brokers can be stopped, and moving leaders off them and back. */
package io.regent.cli.maintenance;
