import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes the notices, the licences and the software bill of materials (SBOM) of an artifact. The build runs it from this source file.
 *
 * <p>Maven's plug-ins for this job read only poms. They would miss the relocated classes and the native code inside jars, and would
 * download licence texts from the web. This program reads the jars and {@code libraries.txt} instead.
 */
public final class Notices {
    private static final String USAGE =
            "usage: Notices.java PROJECT_ROOT GROUP:ARTIFACT:VERSION (application|library) DEPENDENCY_LIST OUTPUT";
    private static final String TABLE = "dist/licenses/libraries.txt";
    private static final String APACHE = "Apache-2.0";
    private static final String RULE = "=".repeat(100);

    /** A line of {@code mvn dependency:list}: group, artifact, type, an optional classifier, version, scope and an optional file. */
    private static final Pattern DEPENDENCY = Pattern.compile(
            "(?m)^ +([^:\\s]+):([^:\\s]+):jar:(?:([^:\\s]+):)?([^:\\s]+):(?:compile|runtime)(?::(.+?\\.jar)(?=[\\s\\e]|$))?");

    /** Where the module kafka4 lists the libraries that it has relocated. */
    private static final String RELOCATED = "META-INF/relocated-libraries.txt";

    private static final Pattern LEGAL_FILE =
            Pattern.compile("(?i)(META-INF/.*|[^/]*)(LICENSE|NOTICE|COPYING)[^/]*(?<!\\.class)");

    /** Something that the build's user has to correct. */
    private static final class Refusal extends RuntimeException {
        Refusal(String message) {
            super(message);
        }
    }

    /** The group, the version and the classifier may be empty. */
    private record Id(String group, String name, String version, String classifier) {
        static Id parse(String text) {
            String[] parts = text.split(":", -1);
            if (parts.length != 3) {
                throw new Refusal(text + " does not have the form GROUP:ARTIFACT:VERSION");
            }
            return new Id(parts[0], parts[1], parts[2], "");
        }

        static Id of(MatchResult line) {
            return new Id(line.group(1), line.group(2), line.group(4), line.group(3) == null ? "" : line.group(3));
        }

        String key() {
            return group + ":" + name + ":" + version;
        }

        String title() {
            return (name + " " + version + " " + classifier).strip();
        }

        String packageUrl() {
            return (group.isEmpty() ? "pkg:generic/" : "pkg:maven/" + group + "/")
                    + name
                    + (version.isEmpty() ? "" : "@" + version)
                    + (classifier.isEmpty() ? "" : "?classifier=" + classifier);
        }
    }

    /** A paragraph of the table. */
    private record Entry(String text) {
        List<String> values(String field) {
            return text.lines()
                    .filter(line -> line.startsWith(field + ": "))
                    .map(line -> line.substring(field.length() + 2).strip())
                    .toList();
        }

        boolean covers(Id id) {
            return values("Library").stream()
                    .anyMatch(glob -> id.key().matches(Pattern.quote(glob).replace("*", "\\E.*\\Q")));
        }
    }

    private record Library(Id id, Entry entry, List<Library> contents) {
        String license() {
            return String.join(" AND ", entry.values("License"));
        }

        Stream<Library> withContents() {
            return Stream.concat(Stream.of(this), contents.stream().flatMap(Library::withContents));
        }

        Stream<String> allLicenses() {
            return withContents()
                    .flatMap(each -> Stream.of(each.license().split(" AND ")))
                    .distinct();
        }
    }

    /** @param legalFiles the text of each licence or notice inside the jar, by its path */
    private record Jar(Library library, String fileName, String sha256, Map<String, String> legalFiles) {
        Stream<String> texts(boolean notices) {
            return legalFiles.keySet().stream()
                    .filter(path -> path.contains("NOTICE") == notices)
                    .map(legalFiles::get);
        }
    }

    private final Path root;
    private final List<Entry> table;

    private Notices(Path root) throws IOException {
        this.root = root;
        this.table = Stream.of(read(TABLE).split("\n\n")).map(Entry::new).toList();
    }

    public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
        try {
            if (arguments.length != 5) {
                throw new Refusal(USAGE);
            }
            new Notices(Path.of(arguments[0]))
                    .write(Id.parse(arguments[1]), arguments[2], Path.of(arguments[3]), Path.of(arguments[4]));
        } catch (Refusal e) {
            System.err.println("[ERROR] " + e.getMessage());
            System.exit(1);
        }
    }

    private void write(Id artifact, String type, Path dependencyList, Path output)
            throws IOException, NoSuchAlgorithmException {
        List<Jar> jars = new ArrayList<>();
        for (MatchResult line : dependencies(Files.readString(dependencyList))) {
            jars.add(readJar(Id.of(line), Path.of(line.group(5))));
        }
        Map<String, String> texts = licenseTexts(jars);
        Files.createDirectories(output);
        update(output.resolve("LICENSE"), read("LICENSE"));
        update(output.resolve("NOTICE"), notice(read("NOTICE"), jars));
        update(output.resolve("THIRD-PARTY-LICENSES"), thirdPartyLicenses(jars, texts, read("LICENSE")));
        update(output.resolve("sbom.cdx.json"), sbom(library(artifact, List.of()), type, jars));
        if (type.equals("application")) {
            update(output.resolve("copyright"), debianCopyright(read("dist/debian/copyright"), jars, texts));
        }
    }

    private String read(String file) throws IOException {
        return Files.readString(root.resolve(file)).replace("\r", "");
    }

    /** Leaves an unchanged file alone, so that Maven does not pack its jar again. */
    private static void update(Path file, String text) throws IOException {
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            Files.writeString(file, text);
        }
    }

    private static List<MatchResult> dependencies(String list) {
        List<MatchResult> found = DEPENDENCY
                .matcher(list)
                .results()
                .sorted(Comparator.comparing(line -> Id.of(line).title()))
                .toList();
        if (found.isEmpty()
                || found.size()
                        != list.lines().filter(line -> line.startsWith(" ")).count()) {
            throw new Refusal("Cannot read every line of this list of libraries:\n" + list);
        }
        return found;
    }

    private Jar readJar(Id id, Path file) throws IOException, NoSuchAlgorithmException {
        Map<String, String> files = new TreeMap<>();
        try (ZipFile jar = new ZipFile(file.toFile())) {
            for (ZipEntry each : Collections.list(jar.entries())) {
                if (each.getName().equals(RELOCATED)
                        || LEGAL_FILE.matcher(each.getName()).matches()) {
                    files.put(
                            each.getName(),
                            new String(jar.getInputStream(each).readAllBytes(), UTF_8).replace("\r", ""));
                }
            }
        }
        List<Id> relocated = files.containsKey(RELOCATED)
                ? dependencies(files.remove(RELOCATED)).stream().map(Id::of).toList()
                : List.of();
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
        return new Jar(
                library(id, relocated),
                file.getFileName().toString(),
                HexFormat.of().formatHex(hash),
                files);
    }

    private Library library(Id id, List<Id> relocated) {
        Entry entry = table.stream()
                .filter(each -> each.covers(id))
                .findFirst()
                .filter(each -> !each.values("License").isEmpty()
                        && !each.values("Copyright").isEmpty())
                .orElseThrow(() -> new Refusal("The library " + id.key()
                        + " has no known licence. Add its licence and copyright to " + TABLE + "."));
        Stream<Id> contents = Stream.concat(
                relocated.stream(), entry.values("Contains").stream().map(Id::parse));
        return new Library(
                id, entry, contents.map(each -> library(each, List.of())).toList());
    }

    /** Returns the text of each licence in use but Regent's own, by its SPDX identifier. */
    private Map<String, String> licenseTexts(List<Jar> jars) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        for (String license : jars.stream()
                .flatMap(jar -> jar.library().allLicenses())
                .filter(each -> !each.equals(APACHE))
                .toList()) {
            String file = "dist/licenses/texts/" + license + ".txt";
            if (!Files.exists(root.resolve(file))) {
                throw new Refusal(
                        "The licence " + license + " has no text. If Regent may ship code under it, add " + file + ".");
            }
            texts.put(license, read(file));
        }
        return texts;
    }

    private static String notice(String own, List<Jar> jars) {
        return own
                + sections(
                        jars,
                        jar -> Stream.concat(
                                jar.texts(true),
                                jar.library()
                                        .withContents()
                                        .map(each ->
                                                String.join("\n", each.entry().values("Notice")))));
    }

    private static String thirdPartyLicenses(List<Jar> jars, Map<String, String> texts, String apache) {
        StringBuilder out = new StringBuilder("""
                This file lists each library with its licence and copyright. An indented library is inside the one above it.
                The texts of the licences follow, and then the licence files of the jars. The file LICENSE has the text of Apache-2.0.
                """);
        jars.forEach(jar -> out.append("\n").append(describe(jar.library())));
        texts.forEach((license, text) -> out.append(section(license, text)));
        return out
                + sections(
                        jars,
                        jar -> jar.texts(false).filter(text -> !text.strip().equals(apache.strip())));
    }

    private static String describe(Library library) {
        return library.id().title() + ": " + library.license() + "\n"
                + library.entry().values("Copyright").stream()
                        .map(holder -> "Copyright (c) " + holder + "\n")
                        .collect(joining())
                + library.contents().stream()
                        .map(each -> describe(each).indent(4))
                        .collect(joining());
    }

    /** Returns each distinct text once, under the names of the jars that have it. */
    private static String sections(List<Jar> jars, Function<Jar, Stream<String>> textsOf) {
        Map<String, Set<String>> jarsByText = new LinkedHashMap<>();
        for (Jar jar : jars) {
            textsOf.apply(jar)
                    .filter(text -> !text.isBlank())
                    .forEach(text -> jarsByText
                            .computeIfAbsent(text.strip(), same -> new TreeSet<>())
                            .add(jar.fileName()));
        }
        return jarsByText.entrySet().stream()
                .map(each -> section(String.join("\n", each.getValue()), each.getKey()))
                .collect(joining());
    }

    private static String section(String heading, String text) {
        return "\n" + RULE + "\n" + heading + "\n" + RULE + "\n\n" + text.strip() + "\n";
    }

    /** Returns a file in Debian's machine-readable copyright format 1.0. */
    private static String debianCopyright(String own, List<Jar> jars, Map<String, String> texts) {
        StringBuilder out = new StringBuilder(own);
        for (Jar jar : jars) {
            Stream<String> holders =
                    jar.library().withContents().flatMap(each -> each.entry().values("Copyright").stream());
            out.append("\nFiles: lib/%s\nCopyright: %s\nLicense: %s\n"
                    .formatted(
                            jar.fileName(),
                            holders.distinct().collect(joining("\n ")),
                            jar.library().allLicenses().collect(joining(" and "))));
        }
        texts.forEach((license, text) -> out.append(
                "\nLicense: " + license + "\n" + text.replaceAll("(?m)^$", ".").indent(1)));
        return out.toString();
    }

    /** Returns a CycloneDX document. It has no time or serial number, so that each build writes the same bytes. */
    private static String sbom(Library artifact, String type, List<Jar> jars) {
        Stream<String> components = jars.stream()
                .map(jar -> component(
                        jar.library(),
                        "library",
                        field("bom-ref", jar.library().id().packageUrl()),
                        "\"hashes\": [{" + field("alg", "SHA-256") + ", " + field("content", jar.sha256()) + "}]"));
        String ref = artifact.id().packageUrl();
        return object(Stream.of(
                        field("bomFormat", "CycloneDX"),
                        field("specVersion", "1.6"),
                        "\"version\": 1",
                        "\"metadata\": "
                                + object(Stream.of(
                                        "\"component\": " + component(artifact, type, field("bom-ref", ref)))),
                        array("components", components),
                        array(
                                "dependencies",
                                Stream.of(object(Stream.of(
                                        field("ref", ref),
                                        array(
                                                "dependsOn",
                                                jars.stream()
                                                        .map(jar -> quoted(jar.library()
                                                                .id()
                                                                .packageUrl())))))))))
                + "\n";
    }

    private static String component(Library library, String type, String... furtherFields) {
        Id id = library.id();
        return object(Stream.concat(
                Stream.of(
                        field("type", type),
                        field("group", id.group()),
                        field("name", id.name()),
                        field("version", id.version()),
                        field("purl", id.packageUrl()),
                        field("copyright", String.join("; ", library.entry().values("Copyright"))),
                        "\"licenses\": [{" + field("expression", library.license()) + "}]",
                        array("components", library.contents().stream().map(each -> component(each, "library")))),
                Stream.of(furtherFields)));
    }

    /** Leaves out the fields without a value, for which {@link #field} and {@link #array} return an empty text. */
    private static String object(Stream<String> fields) {
        return "{\n"
                + fields.filter(field -> !field.isEmpty())
                        .collect(joining(",\n"))
                        .indent(2) + "}";
    }

    private static String array(String name, Stream<String> elements) {
        String joined = elements.collect(joining(",\n"));
        return joined.isEmpty() ? "" : quoted(name) + ": [\n" + joined.indent(2) + "]";
    }

    private static String field(String name, String value) {
        return value.isEmpty() ? "" : quoted(name) + ": " + quoted(value);
    }

    private static String quoted(String line) {
        return '"' + line.replace("\\", "\\\\").replace("\"", "\\\"").replace("\t", "\\t") + '"';
    }
}
