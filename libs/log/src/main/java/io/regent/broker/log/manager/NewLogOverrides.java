package io.regent.broker.log.manager;

import java.util.Properties;
import java.util.concurrent.CompletableFuture;

/**
 * The topic overrides with which a log is created.
 *
 * @param settled is incomplete while the values are provisional. Their source passes the final values to
 *     {@link LogManager#updateConfig} before it completes this future
 */
public record NewLogOverrides(Properties values, CompletableFuture<?> settled) {
    /** Overrides that are not provisional. */
    public static NewLogOverrides of(Properties values) {
        return new NewLogOverrides(values, CompletableFuture.completedFuture(null));
    }
}
