package io.regent.broker.log.disk;

import java.io.IOException;

/** Disk work that may fail. */
@FunctionalInterface
public interface DiskWork<T> {
    T run() throws IOException;
}
