package io.regent.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command line of a short-lived JVM with the test's own class path, which takes little processor time. */
public final class ChildJvm {

    private static final List<String> QUICK_START = List.of(
            "-XX:TieredStopAtLevel=1",
            // Otherwise loading and compiling classes cause several full collections.
            "-XX:MetaspaceSize=256m",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "--enable-native-access=ALL-UNNAMED",
            "-Dio.netty.jfr.enabled=false",
            "-Dregent.no.warm.up=true");

    private ChildJvm() {}

    public static List<String> command(List<String> options, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(QUICK_START);
        command.addAll(InvariantCheck.JVM_OPTIONS);
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }
}
