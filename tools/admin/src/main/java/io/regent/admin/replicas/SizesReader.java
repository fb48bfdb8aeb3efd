package io.regent.admin.replicas;

import com.google.common.primitives.Ints;
import io.regent.controller.core.planner.Layout;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the output of {@code kafka-log-dirs.sh --describe}, also of several runs in one file. One thread. */
public final class SizesReader {
    private static final List<String> FIELDS = List.of("version", "brokers");
    private static final List<String> BROKER_FIELDS = List.of("broker", "logDirs");
    private static final List<String> DIRECTORY_FIELDS =
            List.of("logDir", "error", "partitions", "totalBytes", "usableBytes");
    private static final List<String> LOG_FIELDS = List.of("partition", "size", "offsetLag", "isFuture");
    /** What a broker reports for space that it does not know. */
    private static final long UNKNOWN_SPACE = -1;

    private final Map<PartitionId, Long> logBytes = new HashMap<>();
    private final Map<Integer, Long> roomBytes = new HashMap<>();
    private final List<String> failedDirectories = new ArrayList<>();
    private final Map<Integer, Set<PartitionId>> survivingLogs = new HashMap<>();
    /** So that all partitions of a topic share its name. */
    private final Map<String, String> topics = new HashMap<>();

    private record Directory(
            String path, boolean hasFailed, Optional<BrokerDisks.Volume> volume, List<PartitionId> logs) {}

    private SizesReader() {}

    /** @throws CommandFailure with the place */
    public static Sizes read(Path file) {
        return JsonFile.read(file, new SizesReader()::sizes)
                .documents()
                .getLast()
                .content();
    }

    /** Returns the sizes of this object and of those before it. */
    private Sizes sizes(JsonInput json) throws IOException {
        Place place = json.beginObject("the output of kafka-log-dirs.sh");
        boolean hasBrokers = false;
        while (json.nextField(FIELDS)) {
            if (json.field().equals("version")) {
                json.number("\"version\"", 1, 1);
            } else {
                hasBrokers = true;
                json.beginArray("\"brokers\"");
                while (json.nextElement()) {
                    broker(json);
                }
            }
        }
        if (!hasBrokers) {
            throw place.failure(
                    "this object has no \"brokers\"; --sizes takes what kafka-log-dirs.sh --describe prints");
        }
        return new Sizes(logBytes, roomBytes, failedDirectories, survivingLogs);
    }

    private void broker(JsonInput json) throws IOException {
        Place place = json.beginObject("an entry of \"brokers\"");
        Integer broker = null;
        List<Directory> directories = null;
        while (json.nextField(BROKER_FIELDS)) {
            if (json.field().equals("broker")) {
                broker = json.natural("\"broker\"");
            } else {
                directories = new ArrayList<>();
                json.beginArray("\"logDirs\"");
                while (json.nextElement()) {
                    directories.add(directory(json));
                }
            }
        }
        int id = JsonInput.required(broker, "broker", place);
        List<BrokerDisks.Volume> volumes = new ArrayList<>();
        for (Directory directory : JsonInput.required(directories, "logDirs", place)) {
            if (directory.hasFailed()) {
                failedDirectories.add(directory.path() + " of broker " + id);
            } else {
                directory.volume().ifPresent(volumes::add);
            }
        }
        if (directories.stream().anyMatch(Directory::hasFailed)) {
            Set<PartitionId> surviving = survivingLogs.computeIfAbsent(id, broken -> new HashSet<>());
            directories.forEach(directory -> surviving.addAll(directory.logs()));
        }
        Layout.roomBytes(new BrokerDisks(Map.of(), volumes)).ifPresent(room -> roomBytes.put(id, room));
    }

    private Directory directory(JsonInput json) throws IOException {
        json.beginObject("an entry of \"logDirs\"");
        String path = "without a name";
        boolean hasFailed = false;
        List<PartitionId> logs = new ArrayList<>();
        long total = UNKNOWN_SPACE;
        long usable = UNKNOWN_SPACE;
        while (json.nextField(DIRECTORY_FIELDS)) {
            switch (json.field()) {
                case "logDir" -> path = json.text("\"logDir\"");
                case "error" -> hasFailed = !json.text("\"error\"").isEmpty();
                case "totalBytes" -> total = json.number("\"totalBytes\"", UNKNOWN_SPACE, Long.MAX_VALUE);
                case "usableBytes" -> usable = json.number("\"usableBytes\"", UNKNOWN_SPACE, Long.MAX_VALUE);
                default -> {
                    json.beginArray("\"partitions\"");
                    while (json.nextElement()) {
                        log(json).ifPresent(logs::add);
                    }
                }
            }
        }
        return new Directory(
                path,
                hasFailed,
                usable == UNKNOWN_SPACE
                        ? Optional.empty()
                        : Optional.of(new BrokerDisks.Volume(Math.max(total, usable), usable)),
                logs);
    }

    /** Returns empty for a future log, which is an unfinished copy for another directory of the same broker. */
    private Optional<PartitionId> log(JsonInput json) throws IOException {
        Place place = json.beginObject("an entry of \"partitions\"");
        PartitionId partition = null;
        Long size = null;
        boolean isFuture = false;
        while (json.nextField(LOG_FIELDS)) {
            switch (json.field()) {
                case "partition" -> partition = partition(json);
                case "size" -> size = json.number("\"size\"", 0, ReassignmentReader.MAX_LOG_BYTES);
                case "isFuture" -> isFuture = json.flag("\"isFuture\"");
                // Not needed, but checking an unknown field for a misspelling costs more than reading it.
                default -> json.number("\"offsetLag\"", Long.MIN_VALUE, Long.MAX_VALUE);
            }
        }
        if (isFuture) {
            return Optional.empty();
        }
        logBytes.merge(
                JsonInput.required(partition, "partition", place), JsonInput.required(size, "size", place), Math::max);
        return Optional.of(partition);
    }

    private PartitionId partition(JsonInput json) throws IOException {
        String name = json.text("\"partition\"");
        int dash = name.lastIndexOf('-');
        Integer number = dash < 1 ? null : Ints.tryParse(name.substring(dash + 1));
        if (number == null) {
            throw json.place()
                    .failure("\"partition\" must be a topic and a number, such as \"orders-3\", not \"" + name + "\"");
        }
        return new PartitionId(topics.computeIfAbsent(name.substring(0, dash), topic -> topic), number);
    }
}
