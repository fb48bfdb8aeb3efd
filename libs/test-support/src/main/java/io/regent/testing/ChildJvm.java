package io.regent.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command line of a short-lived JVM with the test's own class path, which takes little processor time. */
public final class ChildJvm {

    /** Options that save processor time in any JVM that a test starts, and change nothing that its program can see. */
    public static final List<String> LOW_COST = List.of(
            // Otherwise loading classes causes several collections at each start.
            "-XX:MetaspaceSize=256m",
            // Compiling takes a quarter of such a JVM's time, and inlining is much of that.
            "-XX:C1MaxInlineSize=10",
            "-XX:C1MaxInlineLevel=2",
            // Page faults are expensive on a virtual machine. Only Linux has this option, and may have the pages turned
            // off.
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            "-Xlog:pagesize=off",
            "-XX:+UnlockDiagnosticVMOptions",
            // At a random address, each JVM would first rewrite its class archive.
            "-XX:ArchiveRelocationMode=0",
            "-XX:-BytecodeVerificationRemote");

    private static final List<String> QUICK_START = List.of(
            "-XX:TieredStopAtLevel=1",
            // Otherwise compiling classes causes several full collections.
            "-XX:ReservedCodeCacheSize=240m",
            "--enable-native-access=ALL-UNNAMED",
            "-Dio.netty.jfr.enabled=false",
            "-Dregent.no.warm.up=true");

    private ChildJvm() {}

    public static List<String> command(List<String> options, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(LOW_COST);
        command.addAll(QUICK_START);
        command.addAll(InvariantCheck.JVM_OPTIONS);
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }
}
