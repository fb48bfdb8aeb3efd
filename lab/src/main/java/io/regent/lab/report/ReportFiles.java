package io.regent.lab.report;

import static io.regent.lab.report.Html.tag;

import io.regent.cli.common.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that write a command's results to files. Filled by the command line; one thread. */
public final class ReportFiles {
    @Option(names = "--json", paramLabel = "FILE", description = "Write the figures and timelines to a file as well.")
    private Path json;

    @Option(names = "--html", paramLabel = "FILE", description = "Write them as one page, which needs no other file.")
    private Path html;

    /**
     * To be called before minutes are spent on results that could not be stored.
     *
     * @throws CommandFailure naming the file that cannot be written
     */
    public void check() {
        Stream.of(json, html).filter(Objects::nonNull).forEach(ReportFiles::requireWritable);
        if (json != null
                && html != null
                && json.toAbsolutePath()
                        .normalize()
                        .equals(html.toAbsolutePath().normalize())) {
            throw new CommandFailure("--json and --html name the same file: " + html);
        }
    }

    private static void requireWritable(Path file) {
        if (Files.isDirectory(file)) {
            throw new CommandFailure("cannot write " + file + ": it is a directory");
        }
        Path directory = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            throw new CommandFailure("cannot write " + file + ": there is no directory " + directory);
        }
        if (!Files.isWritable(Files.exists(file) ? file : directory)) {
            throw new CommandFailure("cannot write " + file + ": permission denied");
        }
    }

    /** Writes the files that are wanted. The page ends with how the command was run, and with the JSON. */
    public void write(JsonText figures, Supplier<ReportPage> report, Invocation invocation) {
        if (json != null) {
            figures.writeTo(json);
        }
        if (html == null) {
            return;
        }
        try {
            ReportPage page = report.get();
            page.section(
                    "run",
                    "How it was run",
                    invocation.html(),
                    ReportPage.fold(
                            "All figures, as --json writes them",
                            "",
                            false,
                            tag("pre.card", figures.text()).with("id", "json")));
            Files.writeString(html, page.text());
        } catch (IOException e) {
            throw new CommandFailure("cannot write " + html + ": " + e.getMessage(), e);
        }
    }
}
