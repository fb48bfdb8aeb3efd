/**
 * This package runs and secures a ZooKeeper server in this JVM.
 *
 * <p>Begin with {@code ZkServerSecurity}, which checks and installs the settings for TLS and SASL.
 * {@code InProcessServer} is a single server for the test kit, a container and tests.
 */
package io.regent.zk.server;
