package io.regent.it.random;

import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Java agent that installs the file channel of {@link SlowDisks} in a broker's JVM. */
public final class SlowDiskAgent {
    static final String CHANNEL_CLASS = "sun.nio.ch.FileChannelImpl";

    private SlowDiskAgent() {}

    /** @param classFile the path of the changed class */
    public static void premain(String classFile, Instrumentation instrumentation) throws Exception {
        instrumentation.redefineClasses(
                new ClassDefinition(Class.forName(CHANNEL_CLASS), Files.readAllBytes(Path.of(classFile))));
    }
}
