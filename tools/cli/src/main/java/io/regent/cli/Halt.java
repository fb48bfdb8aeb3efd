package io.regent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Ends the process of a broker whose essential thread has died, at once and with exit code 1.
 *
 * <p>It runs no shutdown hook and uses no logger: both need memory, and may wait for the thread that has died.
 */
final class Halt implements Consumer<String> {
    private final Runtime runtime = Runtime.getRuntime();
    private final FileOutputStream err = new FileOutputStream(FileDescriptor.err);
    private final byte[] withoutMemory = line("it has run out of memory");

    Halt() {
        // Loads the classes that halting needs now, while there is memory for them.
        runtime.removeShutdownHook(new Thread(() -> {}));
    }

    @Override
    public void accept(String reason) {
        byte[] line = withoutMemory;
        try {
            line = line(reason);
        } finally {
            writeAndHalt(line);
        }
    }

    private void writeAndHalt(byte[] line) {
        try {
            err.write(line);
        } catch (IOException e) {
            // Standard error is unavailable; the exit code still reports the failure.
        } finally {
            runtime.halt(Main.FAILURE);
        }
    }

    private static byte[] line(String reason) {
        return ("regent broker: " + reason + "; the process exits so that other brokers take over\n").getBytes(UTF_8);
    }
}
