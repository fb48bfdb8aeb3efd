package io.regent.local.node;

import io.regent.testing.ProjectFiles;
import io.regent.testing.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys that Regent adds to the file of a ZooKeeper server keep their names, values and defaults. */
class PromisedZooKeeperKeysTest {
    private static final Pattern KEY = Pattern.compile("\"(regent\\.[a-z.]+)\"");
    private static final String WAITS = "regent.empty.server.waits";

    private final Tables.Table table = Tables.of(getClass(), "zookeeper-properties.txt");

    @TempDir
    private Path directory;

    @Test
    void theKeysThatTheSourcesNameAreThoseOfTheTable() throws IOException {
        Set<String> keys = new TreeSet<>();
        for (Path source : ProjectFiles.inAllModules("src/main/java")) {
            if (source.endsWith("ZooKeeperConfig.java") || source.getParent().endsWith("zk/server")) {
                KEY.matcher(Files.readString(source)).results().forEach(found -> keys.add(found.group(1)));
            }
        }
        table.section("key").check(keys);
    }

    @Test
    void anEmptyServerWaitsUnlessItsKeyIsFalse() throws IOException {
        table.section(WAITS)
                .check(List.of(
                        "the default is " + waits(Map.of()),
                        "true is read as " + waits(Map.of(WAITS, "true")),
                        "false is read as " + waits(Map.of(WAITS, "false"))));
    }

    private boolean waits(Map<String, String> overrides) throws IOException {
        Path file = Files.write(directory.resolve("zoo.cfg"), List.of("dataDir=" + directory, "clientPort=2181"));
        ZooKeeperConfig config = new ZooKeeperConfig(file, overrides);
        config.parse();
        return config.emptyServerWaits();
    }
}
