package io.regent.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails each test during which Regent has violated an invariant, unless the test declares that with {@link Violates}.
 * JUnit loads this extension as a service in all modules. The product's {@code Invariant} appends each violation to one
 * file for each test JVM, so it does not matter which thread, class loader or child process has caught the exception.
 */
public final class InvariantCheck implements AfterEachCallback, AfterAllCallback {
    private static final String PROPERTY = "regent.test.violations";
    private static final File FILE = createFile();

    /** The options with which a child JVM checks Regent's assertions, and reports its violations to this JVM. */
    public static final List<String> JVM_OPTIONS = List.of("-ea:io.regent...", "-D" + PROPERTY + "=" + FILE);

    private static long takenBytes;

    private static File createFile() {
        try {
            File file = File.createTempFile("violated-invariants", ".txt");
            file.deleteOnExit();
            System.setProperty(PROPERTY, file.getPath());
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the messages of the violations since the last call. These violations then fail no test. */
    public static synchronized List<String> take() {
        try (FileInputStream in = new FileInputStream(FILE)) {
            in.skipNBytes(takenBytes);
            byte[] added = in.readAllBytes();
            takenBytes += added.length;
            return new String(added, StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Violates declared = context.getRequiredTestMethod().getAnnotation(Violates.class);
        requireExactly(declared == null ? List.of() : List.of(declared.value()));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        requireExactly(List.of());
    }

    private static void requireExactly(List<String> declared) {
        List<String> found = take();
        for (String message : found) {
            assertTrue(declared.stream().anyMatch(message::contains), "An invariant was violated: " + message);
        }
        for (String part : declared) {
            assertTrue(found.stream().anyMatch(each -> each.contains(part)), "No violation has the text: " + part);
        }
    }
}
