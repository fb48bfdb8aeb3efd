/**
 * This package decides to which address a node connects, and how long an attempt may take. It opens no connection.
 *
 * <p>Begin with {@code HostResolver}, which turns a host name into a {@code Route} for one attempt.
 * {@code SystemLookUp} asks the operating system, without the JDK's cache.
 */
package io.regent.common.net;
