package io.regent.controller.core;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Reads scenarios from the resources. A file holds several, each under a line of {@code ==}. */
public final class ScenarioFiles {
    private ScenarioFiles() {}

    /** The name and the lines of each scenario in the files of this folder. */
    public static List<Arguments> in(String folder) throws IOException, URISyntaxException {
        List<Arguments> scenarios = new ArrayList<>();
        Path directory = Path.of(ScenarioFiles.class.getResource(folder).toURI());
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                scenarios.addAll(parse(file));
            }
        }
        return scenarios;
    }

    private static List<Arguments> parse(Path file) throws IOException {
        List<Arguments> scenarios = new ArrayList<>();
        List<String> body = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("== ")) {
                body = new ArrayList<>();
                scenarios.add(Arguments.of(file.getFileName() + ": " + line.substring(3), body));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                body.add(line);
            }
        }
        return scenarios;
    }
}
