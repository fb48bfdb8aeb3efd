package io.regent.broker.log.files;

import io.regent.broker.log.segment.IndexEnds;
import io.regent.broker.log.segment.LastBatch;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Crc32C;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;

/**
 * The file that says which offsets each segment spans that the cleaner has merged from several. Another segment among
 * those offsets is left from an earlier copy of the directory, which no other file shows if its records were all
 * removed. The caller holds the log's lock, or is loading the log.
 *
 * <p>Each line has a segment's base offset, the base offset of the next one, and a checksum of both, of the segment's
 * size and of its last batch's header. So a line counts only if it is undamaged, and only for that version of the
 * segment. It is written after the swap and is not flushed, since its loss only leaves an outdated segment unnoticed.
 *
 * <p>Only a truncation lets a new segment begin among the noted offsets, and it empties the file first. The name ends
 * in {@code .deleted}, so that Kafka and earlier releases remove the file before they change the log.
 */
public final class MergedSegments {
    public static final String NAME = "merged-segments-v1.deleted";

    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,10})");

    private record Note(long end, long checksum) {}

    private final Path file;
    private final NavigableMap<Long, Note> notes = new TreeMap<>();

    /** Reads the file in a log's directory, if there is one, and skips the lines that it does not understand. */
    public MergedSegments(File dir) throws IOException {
        file = dir.toPath().resolve(NAME);
        if (file.toFile().exists()) {
            for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
                Matcher words = LINE.matcher(line);
                if (words.matches()) {
                    notes.put(
                            Long.parseLong(words.group(1)),
                            new Note(Long.parseLong(words.group(2)), Long.parseLong(words.group(3))));
                }
            }
        }
    }

    /** Returns the noted end of this version of a segment, if that lies behind the next segment's base offset. */
    public OptionalLong endOf(LogSegment segment, IndexEnds indexes, long next) {
        Note note = notes.get(segment.baseOffset());
        return note != null
                        && note.end() > next
                        && checksum(segment, indexes, note.end()).orElse(-1) == note.checksum()
                ? OptionalLong.of(note.end())
                : OptionalLong.empty();
    }

    /** Notes a segment that has just replaced several, or a noted one, and forgets those that have left the log. */
    public void add(LogSegment segment, boolean isMerged, LogSegments segments) throws IOException {
        long base = segment.baseOffset();
        if (!isMerged && !notes.containsKey(base)) {
            return;
        }
        long end = segments.higherSegment(base).orElseThrow().baseOffset();
        notes.put(
                base,
                new Note(end, checksum(segment, IndexEnds.mapped(segment), end).orElse(0)));
        notes.keySet().removeIf(noted -> !segments.contains(noted));
        Path unfinished = Files.write(
                file.resolveSibling("new-" + NAME),
                notes.entrySet().stream()
                        .map(each -> each.getKey() + " " + each.getValue().end() + " "
                                + each.getValue().checksum())
                        .toList());
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Empties the file durably if a noted segment ends behind this offset, from which the log will be written anew. */
    public void limitTo(long offset) throws IOException {
        if (notes.values().stream().anyMatch(note -> note.end() > offset)) {
            // A removed file would survive in a directory to which this one is copied again.
            Utils.flushFileIfExists(Files.write(file, new byte[0]));
            Utils.flushDir(file.getParent());
        }
    }

    private static OptionalLong checksum(LogSegment segment, IndexEnds indexes, long end) {
        try {
            return LastBatch.find(
                            segment,
                            indexes.position().map(last -> last.position).orElse(0),
                            segment.size())
                    .stream()
                    .map(last -> Utils.utf8(
                            segment.baseOffset() + " " + end + " " + last.end() + " " + last.headerChecksum()))
                    .mapToLong(text -> Crc32C.compute(text, 0, text.length))
                    .findFirst();
        } catch (IOException unreadable) {
            // The scan or a read reports these bytes.
            return OptionalLong.empty();
        }
    }
}
