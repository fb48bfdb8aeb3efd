package io.regent.broker.log.manager;

import io.regent.common.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes the file {@code scan-progress} of a log directory, which says how far the background scan has come.
 * Kafka and older releases ignore it. It is not flushed, because its loss only begins a pass.
 */
sealed interface ScrubProgress {
    String NAME = "scan-progress";

    /** A pass takes the logs in the order of their names, and continues at this offset of this one. */
    record At(String log, long offset) implements ScrubProgress {
        static final At START = new At("", 0);
    }

    record Finished(long timeMs) implements ScrubProgress {}

    /** Returns the stored progress, or the start of a pass if it is unreadable or was made at another rate. */
    static ScrubProgress read(Path dir, long rate) {
        try {
            Matcher text = Pattern.compile(header(rate) + "(?:finished|next (\\S+)) (\\d{1,18})\n")
                    .matcher(Files.readString(dir.resolve(NAME)));
            if (!text.matches()) {
                return At.START;
            }
            long number = Long.parseLong(text.group(2));
            return text.group(1) == null ? new Finished(number) : new At(text.group(1), number);
        } catch (IOException e) {
            return At.START;
        }
    }

    default void write(Path dir, long rate) throws IOException {
        if (equals(At.START)) {
            Files.deleteIfExists(dir.resolve(NAME));
            return;
        }
        String line = switch (this) {
            case At at -> "next " + at.log() + " " + at.offset();
            case Finished finished -> "finished " + finished.timeMs();
        };
        AtomicFiles.replace(
                dir.resolve(NAME), NAME + ".tmp", file -> Files.writeString(file, header(rate) + line + "\n"));
    }

    private static String header(long rate) {
        return "version 1\nrate " + rate + "\n";
    }
}
