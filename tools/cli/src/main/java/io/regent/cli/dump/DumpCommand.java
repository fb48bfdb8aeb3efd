package io.regent.cli.dump;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.dump.Decoder;
import io.regent.admin.dump.DumpOptions;
import io.regent.admin.dump.DumpOutput;
import io.regent.admin.dump.LogDump;
import io.regent.admin.output.Output;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code regent dump}. */
@Command(
        name = "dump",
        description = {
            "Print the files of a log, and verify its checksums and indexes.",
            "The broker may be running. Exits with 1 if a file is damaged or cannot be read."
        })
@CommandHelp(
        effect = Effect.READS,
        examples = {
            "regent dump /var/lib/regent/data/orders-0 --summary",
            "regent dump /var/lib/regent/data/orders-0 --records --from 100 --until 120"
        })
public final class DumpCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "PATH",
            arity = "1..*",
            description = "A partition's directory, a file in it, or a directory of log.dirs.")
    private List<Path> paths;

    @Option(names = "--records", description = "Also print the records. Those of the internal topics are decoded.")
    private boolean printsRecords;

    @Option(names = "--summary", description = "Leave out the batches and markers. They are still verified.")
    private boolean isSummary;

    @Option(names = "--from", paramLabel = "OFFSET", description = "Print batches and records from this offset on.")
    private long from;

    @Option(names = "--until", paramLabel = "OFFSET", description = "Stop before this offset.")
    private Long until;

    @Option(
            names = "--decode",
            paramLabel = "AS",
            description =
                    "Print the records, decoded as offsets, transactions or none (default: by the directory's name).")
    private Optional<Decoder> decoder = Optional.empty();

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        long last = until == null ? Long.MAX_VALUE : Math.max(until, 0) - 1;
        if (from < 0 || last < from) {
            throw new CommandFailure("--from cannot be negative, and --until must be greater than --from");
        }
        boolean withRecords = printsRecords || decoder.isPresent();
        if (isSummary && withRecords) {
            throw new CommandFailure("--summary prints no records; omit it, or omit --records and --decode");
        }
        DumpOptions options = new DumpOptions(!isSummary, withRecords, from, last, decoder);
        return Output.exitCode(
                LogDump.run(paths, options, new DumpOutput(spec.commandLine().getOut(), json)));
    }
}
