package io.regent.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.regent.testing.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A process with a current client library, in which a test starts and stops the members of groups.
 *
 * <p>The program reads the lines {@code start GROUP MEMBER TOPIC KEY=VALUE...} and {@code stop GROUP MEMBER}. It prints
 * {@code EVENT GROUP MEMBER SUBJECT} for each partition or task that is {@code assigned} or {@code revoked}, for each
 * value whose offset it has {@code committed}, and when a member has {@code stopped}. It prints {@code FATAL} for an
 * error that ends an application. One thread.
 */
final class MemberHost implements AutoCloseable {
    /** The conda environment that {@code .ci/run} creates. Debian's librdkafka is too old for the consumer protocol. */
    private static final Path LIBRDKAFKA = Path.of("target", "librdkafka");

    record Event(String kind, String group, String member, String subject) {}

    private final Process process;
    private final PrintWriter commands;
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final Map<List<String>, Event> owners = new HashMap<>();

    private MemberHost(ProcessBuilder program) throws IOException {
        process = program.redirectErrorStream(true).start();
        commands = new PrintWriter(process.outputWriter(UTF_8), true);
        Thread.ofPlatform()
                .daemon()
                .start(() -> process.inputReader(UTF_8).lines().forEach(this::parse));
    }

    /**
     * Its members with a {@code transactional.id} or with the streams protocol write to the topic that is named like
     * their group.
     */
    static MemberHost ofJava(String bootstrap) throws IOException {
        return new MemberHost(PeerProcess.builder("clients-4", "peers/clients-4/Kafka4Members.java", bootstrap));
    }

    static MemberHost ofLibrdkafka(String bootstrap) throws IOException {
        Programs.requireCondaPackage(
                "python-confluent-kafka of conda-forge (see docs/development/testing.md)", LIBRDKAFKA);
        return new MemberHost(new ProcessBuilder(
                LIBRDKAFKA.resolve("bin/python").toString(), "src/test/resources/librdkafka-members.py", bootstrap));
    }

    private synchronized void parse(String line) {
        if (!line.startsWith("committed ")) {
            System.out.println(line);
        }
        if (line.contains("FATAL")) {
            errors.add(line);
        } else if (line.matches("(assigned|revoked|committed|stopped)( \\S+){3}")) {
            List<String> words = Splitter.on(' ').splitToList(line);
            record(new Event(words.get(0), words.get(1), words.get(2), words.get(3)));
        }
    }

    private void record(Event event) {
        events.add(event);
        List<String> partition = List.of(event.group(), event.subject());
        if (event.kind().equals("revoked")) {
            owners.remove(partition);
        } else if (event.kind().equals("assigned") && owners.put(partition, event) != null) {
            errors.add("the partition already had an owner: " + event);
        }
    }

    /**
     * Starts a member, with the consumer protocol unless the settings name another.
     *
     * @param topic a name, or a regular expression that begins with {@code ^}
     */
    void start(String group, String member, String topic, String... settings) {
        commands.println(
                String.join(" ", "start", group, member, topic, "group.protocol=consumer", String.join(" ", settings)));
    }

    void stop(String group, String member) {
        commands.println(String.join(" ", "stop", group, member));
        await("the end of " + member + " in " + group)
                .until(() -> events("stopped", group).stream()
                        .anyMatch(event -> event.member().equals(member)));
    }

    /** Waits until these members, and no others, each own this many partitions or tasks. */
    void awaitOwning(String group, long each, String... members) {
        await("the assignment of " + group)
                .untilAsserted(() -> assertThat(shares(group))
                        .containsOnlyKeys(members)
                        .allSatisfy(
                                (member, share) -> assertThat(share).as(member).isEqualTo(each)));
    }

    private synchronized Map<String, Long> shares(String group) {
        return owners.values().stream()
                .filter(event -> event.group().equals(group))
                .collect(Collectors.groupingBy(Event::member, Collectors.counting()));
    }

    /** Waits until a group has read and committed each of these values exactly once. */
    void awaitCommitted(String group, Collection<String> values) {
        await("the commits of " + group)
                .untilAsserted(() -> assertThat(events("committed", group))
                        .map(Event::subject)
                        .containsExactlyInAnyOrderElementsOf(values));
    }

    List<Event> revocations(String group) {
        return events("revoked", group);
    }

    private List<Event> events(String kind, String group) {
        return events.stream()
                .filter(event -> event.kind().equals(kind) && event.group().equals(group))
                .toList();
    }

    /** A wait that fails at once if a member has failed. */
    ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(ItCluster.TIMEOUT.multipliedBy(2)).failFast(() -> {
            assertThat(errors).isEmpty();
            assertThat(process.isAlive()).as("the members' process runs").isTrue();
        });
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}
