/** TLS and SASL for a ZooKeeper server in this JVM. */
package io.regent.zk.server;
