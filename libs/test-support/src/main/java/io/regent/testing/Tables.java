package io.regent.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the product with the tables of what {@code docs/reference/compatibility.md} promises, in both directions.
 *
 * <p>If the product no longer offers a line, fix the product, unless users gain from the removal and the changelog has
 * its upgrade step. If the product offers a line that the table lacks, the test fails too, and
 * {@code -Dpromises.append=true} appends the line. Tables are read from the module's sources, because that is where
 * lines are appended.
 */
public final class Tables {
    private static final String APPEND = "promises.append";

    private Tables() {}

    /** Returns a table in the resources of this test's package. */
    public static Table of(Class<?> test, String table) {
        Path file = Path.of("src/test/resources", test.getPackageName().replace('.', '/'), table);
        return new Table(file.toAbsolutePath(), Boolean.getBoolean(APPEND));
    }

    /** The lines of a table in the resources of this test's package, without comments. There is at least one. */
    public static List<String> lines(Class<?> test, String table) {
        List<String> lines = of(test, table).lines();
        if (lines.isEmpty()) {
            throw new AssertionError(table + " is empty");
        }
        return lines;
    }

    /** One table, with the rules by which it is compared. One thread. */
    public static final class Table {
        private final Path file;
        private final boolean appends;
        private String prefix = "";
        private Function<String, Stream<String>> promisesOf = Stream::of;
        private Predicate<String> isOccasional = line -> false;

        Table(Path file, boolean appends) {
            this.file = file;
            this.appends = appends;
        }

        /** Selects the lines that begin with this name and a colon. The other methods see them without that prefix. */
        public Table section(String name) {
            prefix = name + ": ";
            return this;
        }

        /** Sets how a line that makes several promises, such as a range of versions, is split into them. */
        public Table splitting(Function<String, Stream<String>> promisesOf) {
            this.promisesOf = promisesOf;
            return this;
        }

        /** Names lines that appear only in some runs. The table may lack them, and they are never appended. */
        public Table tolerating(Predicate<String> isOccasional) {
            this.isOccasional = this.isOccasional.or(isOccasional);
            return this;
        }

        /**
         * Tolerates what depends on timing in the JSON of a running cluster: a listed field may also be null, and one
         * that is listed only as null or as an empty array may have content. Call this after {@link #section}.
         */
        public Table toleratingUnsettledJson() {
            List<String> listed = lines();
            List<String> paths = listed.stream().map(Table::pathOf).toList();
            List<String> withoutContent = listed.stream()
                    .filter(line -> line.endsWith(" null") || line.endsWith(" array"))
                    .map(Table::pathOf)
                    .filter(path -> paths.stream().noneMatch(other -> other.startsWith(path) && !other.equals(path)))
                    .toList();
            return tolerating(line -> withoutContent.stream().anyMatch(pathOf(line)::startsWith)
                    || (line.endsWith(" null") && paths.stream().anyMatch(path -> path.startsWith(pathOf(line)))));
        }

        /** The path ends with a slash, so that it is a prefix only of the paths below it. */
        private static String pathOf(String field) {
            return field.substring(0, field.lastIndexOf(' ')) + "/";
        }

        /** Fails unless the product offers all that the table lists, and the table lists all that is offered. */
        public void check(Collection<String> offered) {
            List<String> listed = lines();
            if (listed.isEmpty() && offered.isEmpty()) {
                throw new AssertionError("The test has found nothing to compare with " + file);
            }
            List<String> broken = notCovered(listed, offered).toList();
            if (!broken.isEmpty()) {
                throw new AssertionError("The product no longer offers these lines of " + file
                        + ". Fix the product, or remove them and put the upgrade step into the changelog.\n"
                        + text(broken));
            }
            List<String> unlisted =
                    notCovered(offered, listed).filter(isOccasional.negate()).toList();
            if (unlisted.isEmpty()) {
                return;
            }
            if (!appends) {
                throw new AssertionError(
                        "These lines are missing from " + file + ". To promise them, run this test with -D" + APPEND
                                + "=true, which appends them.\n" + text(unlisted));
            }
            try {
                String lineBreak = Files.readString(file).endsWith("\n") ? "" : "\n";
                Files.writeString(file, lineBreak + text(unlisted), StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private Stream<String> notCovered(Collection<String> lines, Collection<String> others) {
            Set<String> covered = others.stream().flatMap(promisesOf).collect(Collectors.toSet());
            return lines.stream()
                    .distinct()
                    .filter(line -> !promisesOf.apply(line).allMatch(covered::contains));
        }

        private String text(List<String> lines) {
            return lines.stream().map(line -> prefix + line + "\n").collect(Collectors.joining());
        }

        /** Returns the lines of the table or its section, without comments. */
        public List<String> lines() {
            try {
                return Files.readAllLines(file).stream()
                        .filter(line -> !line.startsWith("#") && line.startsWith(prefix))
                        .map(line -> line.substring(prefix.length()))
                        .toList();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * The lines with which a table describes a JSON document: the path and the type of each value.
     *
     * @param path the beginning of each line
     * @param json the parsed document, as maps, lists and scalars
     */
    public static Stream<String> fieldsOf(String path, Object json) {
        return switch (json) {
            case Map<?, ?> fields ->
                fields.entrySet().stream().flatMap(field -> fieldsOf(path + "/" + field.getKey(), field.getValue()));
            case List<?> elements ->
                Stream.concat(
                        Stream.of(path + " array"),
                        elements.stream().flatMap(element -> fieldsOf(path + "/*", element)));
            case Number number -> Stream.of(path + " number");
            case Boolean flag -> Stream.of(path + " boolean");
            case null -> Stream.of(path + " null");
            default -> Stream.of(path + " string");
        };
    }
}
