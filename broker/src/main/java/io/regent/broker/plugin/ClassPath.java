package io.regent.broker.plugin;

import com.google.common.base.Splitter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The jars and directories of a class path, in their order. */
public record ClassPath(List<Path> entries) {
    /** Reads a class path as the {@code java} command does, with its wildcards. Null stands for an empty one. */
    public static ClassPath parse(String text) {
        return new ClassPath(Splitter.on(File.pathSeparatorChar)
                .omitEmptyStrings()
                .splitToStream(Objects.requireNonNullElse(text, ""))
                .flatMap(entry -> expand(new File(entry).getAbsoluteFile()))
                .map(File::toPath)
                .toList());
    }

    private static Stream<File> expand(File entry) {
        if (!entry.getName().equals("*")) {
            return Stream.of(entry);
        }
        return Stream.ofNullable(entry.getParentFile()
                        .listFiles((directory, name) -> name.endsWith(".jar") || name.endsWith(".JAR")))
                .flatMap(Stream::of);
    }

    ClassPath filter(Predicate<Path> kept) {
        return new ClassPath(entries.stream().filter(kept).toList());
    }

    URL[] urls() {
        return entries.stream().map(ClassPath::url).toArray(URL[]::new);
    }

    private static URL url(Path entry) {
        try {
            return entry.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether one of the jars has a class file whose path matches. */
    boolean hasClassFile(Predicate<String> wanted) {
        for (Path entry : entries) {
            try (ZipFile jar = new ZipFile(entry.toFile())) {
                if (jar.stream()
                        .map(ZipEntry::getName)
                        .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
                        .anyMatch(wanted)) {
                    return true;
                }
            } catch (IOException noJar) {
                // The entry is a directory, or something that the JVM skips too.
            }
        }
        return false;
    }
}
