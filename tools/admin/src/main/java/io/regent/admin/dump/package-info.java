/**
 * Prints and verifies the files of logs. It opens them only for reading and takes no lock, so their broker may run.
 * Begin with {@link io.regent.admin.dump.LogDump}.
 */
package io.regent.admin.dump;
