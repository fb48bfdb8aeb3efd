/**
 * This package creates the certificates, passwords and users of a secured cluster on one machine, for development and
 * tests.
 *
 * <p>Begin with {@code LocalSecurity}, which makes the files and the settings. {@code LocalAuthority} issues
 * certificates, and {@code LocalUsers} stores the users in ZooKeeper. {@code FreePorts} reserves the ports.
 */
package io.regent.local;
