package io.regent.cli.migrate;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.disk.BrokerProperties;
import io.regent.admin.disk.DurableFiles;
import io.regent.admin.output.Output;
import io.regent.common.ExceptionText;
import io.regent.migration.StepReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A step of the migration that begins with a broker's old properties. */
abstract class StepCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            description = "A broker's properties from before the migration. The file is not changed.")
    private Path file;

    @Option(
            names = "--override",
            paramLabel = "KEY=VALUE",
            description = "Override a key of FILE, as when the broker was started; may be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    @Spec
    private CommandSpec spec;

    @Override
    public final Integer call() {
        try {
            return run(
                    BrokerProperties.read(file, overrides),
                    new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), json),
                    new StepReport());
        } catch (IOException e) {
            throw new CommandFailure(DurableFiles.reason(e) + "; remove the cause, and run the command again", e);
        } catch (KafkaException e) {
            throw new CommandFailure(ExceptionText.withCauses(e), e);
        }
    }

    /** Returns the exit code. */
    abstract int run(BrokerProperties old, Output output, StepReport report) throws IOException;
}
