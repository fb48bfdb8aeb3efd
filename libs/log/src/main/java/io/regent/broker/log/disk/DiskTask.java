package io.regent.broker.log.disk;

import java.io.IOException;

/** Disk work without a result. */
@FunctionalInterface
public interface DiskTask {
    void run() throws IOException;
}
