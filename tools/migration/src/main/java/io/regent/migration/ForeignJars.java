package io.regent.migration;

import io.regent.broker.plugin.ClassPath;
import io.regent.local.node.KafkaLibraries;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Finds jars of another release of Kafka, whose classes would judge the settings in place of the installed one's.
 * Stateless.
 */
final class ForeignJars {
    private static final Pattern BROKER_OR_CLIENT = Pattern.compile("kafka(_2\\.\\d+|-clients)-\\d.*");
    private static final List<String> PARSERS =
            List.of("kafka/server/KafkaConfig.class", "org/apache/kafka/common/config/ConfigDef.class");

    private ForeignJars() {}

    /** @param classPath comes before the installed jars, so even a copy inside a plug-in's jar counts there */
    static List<Path> find(KafkaLibraries installed, ClassPath classPath) {
        Stream<Path> leftOver =
                ClassPath.parse(installed.directory() + "/*").entries().stream().filter(ForeignJars::isNamedAsKafkas);
        return Stream.concat(classPath.entries().stream().filter(ForeignJars::hasParser), leftOver)
                .filter(jar -> !isNamedAsKafkas(jar) || !name(jar).contains("-" + installed.version()))
                .toList();
    }

    private static boolean isNamedAsKafkas(Path jar) {
        return BROKER_OR_CLIENT.matcher(name(jar)).matches();
    }

    private static String name(Path jar) {
        return jar.toFile().getName();
    }

    private static boolean hasParser(Path entry) {
        try (ZipFile jar = new ZipFile(entry.toFile())) {
            return PARSERS.stream().anyMatch(file -> jar.getEntry(file) != null);
        } catch (IOException noJar) {
            return false;
        }
    }
}
