package io.regent.testing;

import java.io.File;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** The programs of this machine that some tests need. */
public final class Programs {
    private Programs() {}

    /** Skips the test where the program is not on the PATH. */
    public static File find(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> new File(directory, program))
                .filter(File::canExecute)
                .findFirst()
                .orElseGet(() -> Assumptions.abort("no " + program + " on the PATH"));
    }
}
