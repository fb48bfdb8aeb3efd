package io.regent.broker.plugin;

import org.apache.kafka.common.errors.UnknownServerException;

/** Stands for an exception of a plug-in that {@link PluginGuard} has dealt with, so callers need not log it. */
public final class PluginFailure extends UnknownServerException {
    PluginFailure(String plugin, Throwable cause) {
        super(plugin + " has failed", cause);
    }
}
