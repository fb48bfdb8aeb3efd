package io.regent.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.regent.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The releases of a clone, as docs/development/releasing.md defines them. A release exists once Debian's changelog has
 * its entry, and its product is that of the last commit to that file. It is frozen once compatibility.md lists it.
 */
record Releases(Path home) {
    static final String ENTRIES = "dist/debian/changelog";
    static final String FROZEN = "docs/reference/compatibility.md";

    /** The poms also configure tests, so the table of licences stands for the versions of the shipped libraries. */
    private static final List<String> PRODUCT = List.of(
            "*/src/main/*",
            "bin/regent",
            "conf",
            "dist/container",
            "dist/debian",
            "dist/helm/regent",
            "dist/licenses/libraries.txt",
            "dist/prometheus/prometheus-alerts.yml",
            ":!libs/test-support",
            ":!testkit/*example/*",
            ":!*.md");

    /** Newest first. */
    List<String> frozenVersions() throws IOException {
        return find(FROZEN, "^\\| (\\d\\S+) \\| \\p{XDigit}{7,} \\|$");
    }

    String commitOf(String frozenVersion) throws IOException {
        return find(FROZEN, "^\\| " + Pattern.quote(frozenVersion) + " \\| (\\p{XDigit}+) \\|$")
                .getFirst();
    }

    /** Skips the test if the result depends on history that this clone lacks. */
    void requireFrozenOrUnchanged() throws Exception {
        List<String> versions = find(ENTRIES, "^regent \\(([\\d.]+)\\)");
        assertThat(versions)
                .as("%s needs an entry for the revision in pom.xml", ENTRIES)
                .containsAll(find("pom.xml", "<revision>([\\d.]+)</revision>"));
        List<String> frozen = frozenVersions();
        assertThat(versions.subList(1, versions.size()))
                .as("Freeze each release before you make the next one")
                .isSubsetOf(frozen);
        if (!frozen.contains(versions.getFirst())) {
            requireUnchangedSince(versions.getFirst());
        }
    }

    private void requireUnchangedSince(String version) throws Exception {
        assumeTrue(Files.exists(home.resolve(".git")), "Only a clone shows what has changed since " + version);
        if (!git("status --porcelain " + ENTRIES).isEmpty()) {
            // The commit of the release is being prepared.
            return;
        }
        // A shallow clone may name a later commit, which can hide changes but cannot invent any.
        String commit = git("rev-list -1 HEAD -- " + ENTRIES).getFirst();
        String product = " -- " + String.join(" ", PRODUCT);
        List<String> changed = new ArrayList<>(git("diff --name-only " + commit + product));
        changed.addAll(git("ls-files --others --exclude-standard" + product));
        assertThat(changed)
                .as(
                        "The product has changed since release %s, which is not frozen. Freeze it as"
                                + " docs/development/releasing.md says. Only if it is not published yet, renew the date of its"
                                + " entry in %s instead",
                        version, ENTRIES)
                .isEmpty();
        assumeFalse(
                git("rev-parse --is-shallow-repository").contains("true"),
                "A shallow clone may hide changes since " + version);
    }

    private List<String> find(String file, String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(Files.readString(home.resolve(file)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Runs git with these arguments, which blanks separate, and returns the lines of its output. */
    List<String> git(String arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(Programs.find("git").getAbsolutePath()).directory(home.toFile());
        builder.command().addAll(List.of(arguments.split(" ", -1)));
        // In a hook or a rebase, these variables would direct git to another repository.
        builder.environment().keySet().removeAll(List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
        Path output = Files.createTempFile("git", ".out");
        Process git = builder.redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            assertThat(git.waitFor(1, TimeUnit.MINUTES))
                    .as("git %s has ended", arguments)
                    .isTrue();
            assertThat(git.exitValue()).as("the exit code of git %s", arguments).isZero();
            return Files.readAllLines(output);
        } finally {
            git.destroyForcibly();
            Files.delete(output);
        }
    }
}
