/** Runs the classes of others that server.properties names: reporters of metrics, policies, security providers. */
package io.regent.broker.plugin;
