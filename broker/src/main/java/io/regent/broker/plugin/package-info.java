/**
 * This package runs the plug-ins that the configuration names: metric reporters, policies and security providers.
 *
 * <p>Begin with {@code PluginLoader} and {@code PluginGuard}, which serve the other plug-ins too.
 */
package io.regent.broker.plugin;
