package io.regent.container;

import com.google.common.primitives.Ints;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.InputFile;
import io.regent.broker.RegentConfigs;
import io.regent.broker.log.files.LogDirNames;
import io.regent.common.Printable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;

/**
 * What a container starts, decided from its variables, files and mounts. Deciding reads files, and changes nothing.
 *
 * @param overrides keys that override the broker's file
 * @param scramUsers passwords by user
 * @param logLevels levels by logger
 */
record Setup(
        Map<String, String> overrides,
        Optional<OwnZooKeeper.Place> zooKeeper,
        Optional<Path> jaasFile,
        Map<String, String> scramUsers,
        List<CreatableTopic> topics,
        Map<String, String> logLevels,
        List<String> notes,
        List<String> warnings) {

    static final String ZOOKEEPER_CONNECT = "zookeeper.connect";

    private static final String ZOOKEEPER_PORT = "REGENT_ZOOKEEPER_PORT";
    private static final int MAX_PORT = 65_535;

    /** The image's own file, and what it sets. The user has not chosen these values. */
    private static final String IMAGE_FILE = "/opt/regent/server.properties";

    private static final Map<String, String> IMAGE_KEYS =
            Map.of(Draft.LISTENERS, "PLAINTEXT://:9092", "log.dirs", "/data/log");

    /**
     * @param overrides the keys of the command line, which override those of the variables
     * @throws CommandFailure naming the variable or file that is wrong
     */
    static Setup of(Path file, Map<String, String> overrides, Map<String, String> variables, ContainerFiles files) {
        boolean hasMountedFile = !file.equals(files.path(IMAGE_FILE));
        Map<String, String> ofFile = read(file);
        if (!hasMountedFile) {
            IMAGE_KEYS.forEach(ofFile::remove);
        }
        Draft draft = new Draft(ofFile, overrides, variables, files);
        Variables.read(draft);
        // These two images start from Kafka's sample file, which gives the internal topics one replica.
        boolean expectsSampleFile = !hasMountedFile && (Bitnami.isMeant(draft) || Wurstmeister.isMeant(draft));
        KRaft.refuse(draft);
        Confluent.translate(draft);
        Wurstmeister.translate(draft);
        Map<String, String> scramUsers = Bitnami.isUsed(draft) ? Bitnami.translate(draft) : Map.of();

        Volumes volumes = new Volumes(draft);
        List<Path> logDirs = volumes.choose(hasMountedFile);
        Optional<OwnZooKeeper.Place> zooKeeper = logDirs.stream().findFirst().flatMap(dir -> ownZooKeeper(draft, dir));
        List<CreatableTopic> topics = CreateTopicsVariable.of(draft);
        boolean isAlone =
                zooKeeper.isPresent() && draft.variable(ZOOKEEPER_PORT).isEmpty();
        boolean isOnlyLocal = !hasMountedFile && InternalTopics.isOnlyLocal(draft);
        boolean mayBeAlone = (zooKeeper.isPresent() || expectsSampleFile || isOnlyLocal)
                && !InternalTopics.isReplicationWanted(draft, topics);
        if (isAlone || mayBeAlone) {
            InternalTopics.fitToLiveBrokers(draft);
        } else {
            InternalTopics.explainKafkasDefault(draft);
        }
        Optional<Path> jaasFile = Bitnami.jaasFile(draft);
        volumes.warnOfUnused(
                logDirs, Stream.concat(Stream.of(file), jaasFile.stream()).toList());
        Map<String, String> logLevels = LogLevels.of(draft);
        return new Setup(
                Map.copyOf(draft.overrides()),
                zooKeeper,
                jaasFile,
                scramUsers,
                topics,
                logLevels,
                draft.notes(),
                draft.warnings());
    }

    private static Map<String, String> read(Path file) {
        return new HashMap<>(
                Files.isRegularFile(file) ? InputFile.properties(file, Map.of()).values() : Map.of());
    }

    /** On request, on all addresses; or for this broker alone, if no ZooKeeper is named. */
    private static Optional<OwnZooKeeper.Place> ownZooKeeper(Draft draft, Path logDir) {
        Optional<Integer> port = draft.variable(ZOOKEEPER_PORT).map(text -> port(ZOOKEEPER_PORT, text));
        boolean isNamed = draft.keys().containsKey(ZOOKEEPER_CONNECT);
        if (isNamed && port.isEmpty()) {
            return Optional.empty();
        }
        Path data = logDir.resolve(LogDirNames.ZOOKEEPER);
        if (Volumes.holdsRecords(logDir) && !Files.exists(data)) {
            throw new CommandFailure("the records in " + logDir
                    + " belong to a cluster in another ZooKeeper, and a new one would not know"
                    + " their topics; name that ZooKeeper in KAFKA_ZOOKEEPER_CONNECT, or use an empty volume");
        }
        if (!draft.has(Draft.ADVERTISED_LISTENERS) && port.isEmpty()) {
            draft.setDefault(
                    Draft.ADVERTISED_LISTENERS,
                    draft.listeners().stream()
                            .map(each -> each.at(each.bindsAllAddresses() ? "localhost" : each.host(), each.port()))
                            .collect(Collectors.joining(",")));
            draft.note("Clients are sent to "
                    + draft.get(Draft.ADVERTISED_LISTENERS).orElseThrow()
                    + "; for clients in other containers set KAFKA_ADVERTISED_LISTENERS");
        }
        draft.setDefault("group.initial.rebalance.delay.ms", "0");
        draft.setDefault(RegentConfigs.FEATURES_AUTO_ENABLE_CONFIG, "true");
        draft.note((port.isPresent() ? "" : "KAFKA_ZOOKEEPER_CONNECT is not set. ")
                + "This container runs its own ZooKeeper, with the data in " + data);
        InetSocketAddress address = port.map(InetSocketAddress::new)
                .orElseGet(() -> new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return Optional.of(new OwnZooKeeper.Place(address, data, !isNamed));
    }

    static int port(String variable, String text) {
        Integer port = Ints.tryParse(text.strip());
        if (port == null || port < 1 || port > MAX_PORT) {
            throw new CommandFailure(
                    variable + " must be a port from 1 to " + MAX_PORT + ", not " + Printable.of(text));
        }
        return port;
    }

    /** Shows no values, as some are passwords. */
    @Override
    public String toString() {
        return "Setup" + overrides.keySet();
    }
}
