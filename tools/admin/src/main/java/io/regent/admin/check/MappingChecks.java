package io.regent.admin.check;

import io.regent.broker.BrokerConfig;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Compares this machine's limit on memory mappings with the segments in a broker's log directories. */
final class MappingChecks {
    private static final Path LIMIT = Path.of("/proc/sys/vm/max_map_count");

    /** A segment's offset index and time index are mapped. */
    private static final int PER_SEGMENT = 2;

    /** This is enough for as many segments as the service may open. */
    private static final long RECOMMENDED = 262_144;

    private MappingChecks() {}

    static List<Finding> of(BrokerConfig config) {
        if (!config.hasBrokerRole()) {
            return List.of();
        }
        try {
            long limit = Long.parseLong(String.join("", Files.readAllLines(LIMIT)));
            long segments = config.logDirs().stream()
                    .map(Path::toFile)
                    .flatMap(LogDirChecks::entries)
                    .flatMap(LogDirChecks::entries)
                    .filter(file -> file.getName().endsWith(".log"))
                    .count();
            return List.of(judge(limit, segments));
        } catch (IOException | NumberFormatException notLinux) {
            return List.of();
        }
    }

    static Finding judge(long limit, long segments) {
        long room = limit / PER_SEGMENT;
        boolean isTight = segments > room / 2;
        return Findings.of(
                "mapping-limit",
                isTight ? Level.WARNING : Level.INFO,
                "vm.max_map_count is " + limit + ", which allows fewer than " + room
                        + " segments; the log directories hold " + segments + ".",
                isTight
                        ? "Set vm.max_map_count=" + Math.max(RECOMMENDED, 4 * PER_SEGMENT * segments)
                                + " in /etc/sysctl.d."
                        : "");
    }
}
