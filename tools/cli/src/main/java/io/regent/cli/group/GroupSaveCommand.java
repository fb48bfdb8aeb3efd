package io.regent.cli.group;

import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.groups.GroupReader;
import io.regent.admin.groups.GroupReport;
import io.regent.admin.groups.OffsetFile;
import io.regent.admin.output.Document;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.internals.Topic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code regent group save}. */
@Command(
        name = "save",
        description = {
            "Save the committed offsets of groups, in the CSV of kafka-consumer-groups.sh.",
            "With one NAME a line is topic,partition,offset. Otherwise it begins with the group."
        })
@CommandHelp(effect = Effect.READS, examples = "regent group save billing --output offsets.csv")
final class GroupSaveCommand implements Runnable {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The groups (default: all).")
    private List<String> names = List.of();

    @Option(names = "--output", paramLabel = "FILE", description = "Write to this new file (default: standard output).")
    private Path out;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public void run() {
        List<GroupReport> groups = read();
        List<String> lines = names.size() == 1
                ? OffsetFile.linesOf(groups.getFirst().commits())
                : groups.stream()
                        .flatMap(each -> OffsetFile.linesOf(each.group().id(), each.commits()).stream())
                        .toList();
        Optional<Path> file =
                Optional.ofNullable(out).filter(path -> !path.toString().equals("-"));
        file.ifPresent(path -> write(path, lines));
        String summary = "Saved " + Units.count(lines.size(), "offset") + " of " + Units.count(groups.size(), "group");
        options.output()
                .result(
                        file.map(path -> List.of(summary + " to " + path + ".")).orElse(lines),
                        Document.of("file", file).with("groups", Lists.transform(groups, GroupReport::document)));
    }

    /** Returns the groups that have offsets. Whoever relies on the file later would not know that some were missing. */
    private List<GroupReport> read() {
        try (ClusterClient cluster = options.connect(timeout.get())) {
            List<GroupReport> groups = GroupReader.read(cluster, names, gap -> {
                        throw new CommandFailure("the file would be incomplete (" + gap + "); name the groups to save");
                    })
                    .stream()
                    .filter(group -> !group.commits().isEmpty())
                    .toList();
            if (groups.isEmpty()) {
                throw new CommandFailure("found no committed offsets that this user may describe; nothing was saved");
            }
            if (names.isEmpty() && !GroupReader.seesCoordinators(cluster)) {
                options.warn("groups may be missing: those that this user may not describe, and, without DESCRIBE on "
                        + Topic.GROUP_METADATA_TOPIC_NAME
                        + ", those whose coordinator is down or moving; name the groups to be sure");
            }
            return groups;
        }
    }

    private static void write(Path file, List<String> lines) {
        if (Files.exists(file)) {
            throw new CommandFailure(
                    file + " exists, and may hold the only copy of earlier offsets; choose another name");
        }
        if (!Files.isDirectory(file.toAbsolutePath().getParent())) {
            throw new CommandFailure("cannot write " + file + ": its directory does not exist");
        }
        // A file that ends in the middle of a number would still be valid, so it gets its name when it is complete.
        Path partial = file.resolveSibling(".regent-offsets-" + UUID.randomUUID());
        try {
            try {
                Files.write(partial, lines, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
                Files.move(partial, file);
            } finally {
                Files.deleteIfExists(partial);
            }
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot write " + file + ": "
                            + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage()),
                    e);
        }
    }
}
