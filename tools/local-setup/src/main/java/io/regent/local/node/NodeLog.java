package io.regent.local.node;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the reason for an error at the end of a node's log.
 *
 * <p>Stateless; any thread. Reads the last {@value #TAIL_BYTES} bytes only.
 */
public final class NodeLog {
    private static final int TAIL_BYTES = 16_384;
    private static final int MAX_REASON_CHARACTERS = 400;

    private NodeLog() {}

    /** The most likely reason why a process ended: the last error line, or the last line, or an empty string. */
    public static String reason(Path log) {
        return reason(tail(log));
    }

    static String reason(List<String> lines) {
        String reason = "";
        boolean isList = false;
        for (String line : lines) {
            boolean error = line.startsWith("regent") || line.contains("ERROR") || line.contains("FATAL");
            if (error) {
                reason = line.strip();
                isList = reason.endsWith("problems:");
            } else if (isList && line.startsWith("  ")) {
                reason += (reason.endsWith(":") ? " " : "; ") + line.strip();
            } else {
                isList = false;
            }
        }
        if (reason.isEmpty()) {
            // The frames of a stack trace begin with a tab, and give no reason.
            reason = lines.reversed().stream()
                    .filter(line -> !line.startsWith("\t"))
                    .findFirst()
                    .orElse("")
                    .strip();
        }
        return reason.length() > MAX_REASON_CHARACTERS ? reason.substring(0, MAX_REASON_CHARACTERS) + "…" : reason;
    }

    private static List<String> tail(Path log) {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            long start = Math.max(0, file.length() - TAIL_BYTES);
            byte[] bytes = new byte[(int) (file.length() - start)];
            file.seek(start);
            file.readFully(bytes);
            List<String> lines = new ArrayList<>(
                    new String(bytes, StandardCharsets.UTF_8).lines().toList());
            lines.removeIf(String::isBlank);
            return List.copyOf(lines);
        } catch (IOException e) {
            return List.of("its log cannot be read: " + e.getMessage());
        }
    }
}
