package io.regent.broker.security.store;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.ApiException;

/** Values that every broker may change, and of which every broker keeps a copy. Thread-safe. */
public interface SharedStore<K, V> extends AutoCloseable {
    /** Keeps the copy. Called on the store's thread. */
    interface Listener<K, V> {
        /** The current values of these keys; empty for one that has none. Some may be as before. */
        void changed(Map<K, Optional<V>> values);

        /** A value exists but cannot be read. It is read again periodically, and reported by {@link #changed} once that succeeds. */
        void unreadable(K key, String problem);
    }

    /**
     * Passes all values to the listener, and later each change. Blocks until the listener has them all.
     *
     * @throws StartupException if the store cannot be reached
     */
    void start(Listener<K, V> listener);

    /**
     * Changes values, each key on its own. When the future completes, the listener has the new values.
     *
     * @param changes called once on the store's thread, when the listener has all earlier changes. Each function gets the stored
     *     value and returns the new one. It is called again after a conflict or a lost reply, and so may get its own result.
     * @return the failures by key, such as what a function threw. The future fails if the store cannot be reached. After a
     *     {@link TimeoutException} a change may have taken effect.
     */
    CompletableFuture<Map<K, ApiException>> update(Supplier<Map<K, UnaryOperator<Optional<V>>>> changes);

    @Override
    void close();
}
