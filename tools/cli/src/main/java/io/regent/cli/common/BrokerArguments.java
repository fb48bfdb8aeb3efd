package io.regent.cli.common;

import io.regent.admin.common.Home;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that {@code regent broker} and {@code regent check} share. Not thread-safe. */
public final class BrokerArguments {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "A properties file with Kafka's broker keys, or - for standard input (default: conf/server.properties).")
    private Path file;

    @Option(
            names = "--override",
            paramLabel = "KEY=VALUE",
            description = "Override a key of the file; may be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    public Path file() {
        return file == null ? Home.configuration("server.properties") : file;
    }

    public Map<String, String> overrides() {
        return overrides;
    }
}
