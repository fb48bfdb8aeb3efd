package io.regent.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files of the clone in which a test runs. Stateless; any thread. */
public final class ProjectFiles {

    /** The top directory of the clone. */
    public static final Path HOME = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .filter(directory -> Files.isDirectory(directory.resolve(".mvn")))
            .findFirst()
            .orElseThrow();

    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    private ProjectFiles() {}

    /** Returns the files below a directory of every module, such as {@code src/main/java}. */
    public static List<Path> inAllModules(String directory) throws IOException {
        List<Path> found = new ArrayList<>();
        Matcher modules = MODULE.matcher(Files.readString(HOME.resolve("pom.xml")));
        while (modules.find()) {
            Path root = HOME.resolve(modules.group(1)).resolve(directory);
            if (Files.isDirectory(root)) {
                try (Stream<Path> files = Files.walk(root)) {
                    files.filter(Files::isRegularFile).forEach(found::add);
                }
            }
        }
        return found;
    }
}
