package io.regent.cli.common;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.concurrent.Callable;
import org.apache.kafka.common.utils.Utils;

/** Runs a command in the test's JVM as if a person had typed it. */
public final class Terminal {
    private Terminal() {}

    public static <T> T answering(String answer, Callable<T> command) throws Exception {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(Utils.utf8(answer)));
        System.setProperty("regent.interactive", "true");
        try {
            return command.call();
        } finally {
            System.clearProperty("regent.interactive");
            System.setIn(original);
        }
    }
}
