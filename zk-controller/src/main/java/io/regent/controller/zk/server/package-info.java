/** TLS and SASL for a ZooKeeper server in this JVM. */
package io.regent.controller.zk.server;
