package io.regent.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the manual against the repository: its links, its index, the classes and log lines that it quotes, and the
 * paths by which other files name its pages.
 */
class ManualTest {

    private static final Path HOME =
            Path.of(System.getProperty("regent.home", "..")).toAbsolutePath().normalize();
    private static final Path DOCS = HOME.resolve("docs");
    private static final String INDEX = "README.md";

    /** How many directories a module can lie below the top one. */
    private static final int MODULE_DEPTH = 2;

    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)(?:#([^)]+))?\\)");
    private static final Pattern CLASS = Pattern.compile("`([A-Z]+[a-z][A-Za-z]*)(?:[.#][A-Za-z]+(?:\\(\\))?)?`");
    private static final Pattern DECLARATION = Pattern.compile("\\b(?:class|interface|record|enum) ([A-Z]\\w+)");
    private static final Pattern QUOTED_LINE = Pattern.compile("(?m)^\\| `([^`]+)` \\|");
    private static final Pattern JOINED_LITERALS = Pattern.compile("\"\\s*\\+\\s*\"");

    /** Names in the manual that look like Regent's classes, but are classes of libraries or names of MBeans. */
    private static final Set<String> FOREIGN_NAMES = Set.of(
            "AclAuthorizer",
            "Authorizer",
            "BitSet",
            "BrokerTopicMetrics",
            "BytesInPerSec",
            "LateRequestsCount",
            "TotalFetchRequestsPerSec",
            "ClientCnxn",
            "ClientCnxnSocket",
            "ControllerChannelManager",
            "DenialsPerSec",
            "DirtyCount",
            "FetcherStats",
            "FollowerDelayMs",
            "GroupCoordinatorShard",
            "Histogram",
            "PurgeTopicsFromClient",
            "IllegalArgumentException",
            "IllegalStateException",
            "KafkaAdminClient",
            "KafkaServer",
            "LagMs",
            "LimitNOFILE",
            "LinkageError",
            "MetricsRegistry",
            "MaxBytes",
            "MBeans",
            "NetworkProcessorAvgIdlePercent",
            "OAuthBearerValidatorCallbackHandler",
            "OutOfMemoryError",
            "PartitionCount",
            "ReadCount",
            "RequestHandlerAvgIdlePercent",
            "RequestsPerSec",
            "ServiceLoader",
            "SimpleAclAuthorizer",
            "StandardAuthorizer",
            "SuppressedAuditLinesPerSec",
            "TopicCount",
            "UnderReplicatedPartitions",
            "UsedBytes");

    @Test
    void everyLinkLeadsToAFileAndItsHeading() throws IOException {
        List<Path> pages = pages();
        pages.add(HOME.resolve("CHANGELOG.md"));
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (MatchResult link : matches(LINK, page)) {
                Path target = target(page, link);
                String heading = link.group(2);
                if (!Files.exists(target)
                        || (heading != null && !PagePath.anchors(target).contains(heading))) {
                    broken.add(HOME.relativize(page) + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageThatASourceOrAShippedFileNamesExistsWithItsAnchor() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : filesOtherThanPages()) {
            PagePath.in(PagePath.read(file))
                    .filter(path -> !path.exists())
                    .forEach(path -> broken.add(HOME.relativize(file) + ": " + path.text()));
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageIsInTheIndex() throws IOException {
        Set<Path> listed = new HashSet<>(Set.of(DOCS.resolve(INDEX)));
        for (Path index : List.of(DOCS.resolve(INDEX), DOCS.resolve("reference/commands.md"))) {
            matches(LINK, index).forEach(link -> listed.add(target(index, link)));
        }
        assertThat(files(DOCS, ".md"))
                .filteredOn(page -> !listed.contains(page))
                .isEmpty();
    }

    @Test
    void noGuideSendsItsReaderToTheDecisions() throws IOException {
        for (String directory : List.of("guide", "tutorial")) {
            for (Path page : files(DOCS.resolve(directory), ".md")) {
                assertThat(matches(LINK, page))
                        .as("the links of %s; a limit belongs in the reference", HOME.relativize(page))
                        .map(link -> link.group(1))
                        .noneMatch(target -> target.contains("decisions"));
            }
        }
    }

    @Test
    void everyClassThatAPageNamesExists() throws IOException {
        Set<String> known = new HashSet<>(FOREIGN_NAMES);
        for (Path source : sources("src")) {
            matches(DECLARATION, source).forEach(declaration -> known.add(declaration.group(1)));
        }
        List<String> unknown = new ArrayList<>();
        for (Path page : pages()) {
            // The page of metrics names only MBeans, which its generator checks.
            matches(CLASS, page).stream()
                    .filter(name -> !page.endsWith("metrics.md"))
                    .filter(name -> !known.contains(name.group(1)))
                    .forEach(name -> unknown.add(HOME.relativize(page) + ": " + name.group()));
        }
        assertThat(unknown).isEmpty();
    }

    /** In a quoted line, three dots stand for a value. The parts between them must all be in one source file. */
    @Test
    void everyLineThatTroubleshootingQuotesIsInMainCode() throws IOException {
        List<String> code = new ArrayList<>();
        for (Path source : sources("src/main")) {
            code.add(JOINED_LITERALS.matcher(Files.readString(source)).replaceAll(""));
        }
        List<String> lines = matches(QUOTED_LINE, DOCS.resolve("guide/troubleshooting.md")).stream()
                .map(row -> row.group(1))
                .toList();

        assertThat(lines)
                .isNotEmpty()
                .filteredOn(line -> code.stream().noneMatch(source -> containsEveryPart(source, line)))
                .isEmpty();
    }

    private static boolean containsEveryPart(String source, String line) {
        return Stream.of(line.split("\\.\\.\\.", -1)).map(String::strip).allMatch(source::contains);
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(files(DOCS, ".md"));
        Stream.of("README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "SECURITY.md")
                .map(HOME::resolve)
                .forEach(pages::add);
        return pages;
    }

    /** Returns the sources, resources, scripts, pictures and build files, but nothing that a build has made. */
    private static Set<Path> filesOtherThanPages() throws IOException {
        Set<Path> found = new TreeSet<>(ProjectFiles.inAllModules("src"));
        for (String directory : List.of(".ci", ".github", "bin", "conf", "dist", "docs/images")) {
            found.addAll(files(HOME.resolve(directory), ""));
        }
        try (Stream<Path> poms = Files.find(HOME, MODULE_DEPTH + 1, (file, attributes) -> file.endsWith("pom.xml"))) {
            poms.forEach(found::add);
        }
        found.removeIf(file -> !Files.isRegularFile(file) || file.startsWith(HOME.resolve("dist/target")));
        return found;
    }

    private static List<Path> sources(String directory) throws IOException {
        return ProjectFiles.inAllModules(directory).stream()
                .filter(file -> file.toString().endsWith(".java"))
                .toList();
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    private static List<MatchResult> matches(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file)).results().toList();
    }

    private static Path target(Path page, MatchResult link) {
        return link.group(1).isEmpty()
                ? page
                : page.resolveSibling(link.group(1)).normalize();
    }
}
