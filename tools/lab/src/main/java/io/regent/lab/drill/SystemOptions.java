package io.regent.lab.drill;

import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Home;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.KafkaMode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that say which systems are compared. Filled by the command line; one thread. */
public final class SystemOptions {
    /** The description of {@code --secure}. */
    public static final String SECURE =
            "Secure each temporary cluster as cluster up --secure does: TLS, SCRAM logins, ACLs, and a"
                    + " ZooKeeper with TLS and a login. Not for KRaft mode.";

    static final String NO_SECURE_KRAFT =
            "--secure cannot be used in KRaft mode: it stores the users and their ACLs in ZooKeeper";

    /** The systems that can be compared. */
    public enum Name {
        regent,
        zookeeper,
        kraft
    }

    @Option(
            names = "--only",
            paramLabel = "SYSTEM,...",
            hideParamSyntax = true,
            split = CommaList.SEPARATOR,
            splitSynopsisLabel = ",",
            description = "Run only on these systems: ${COMPLETION-CANDIDATES}.")
    private List<Name> only;

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description = "Kafka for ZooKeeper mode: an unpacked Kafka 3.x distribution, or a directory with its jars.")
    private Path kafkaHome;

    @Option(
            names = "--kraft-home",
            paramLabel = "DIR",
            description = "Kafka for KRaft mode: an unpacked distribution, 3.3 or newer, or a directory with its jars.")
    private Path kraftHome;

    /**
     * The selected systems, in the order in which tables list them.
     *
     * @param secure whether the clusters are to be secured, which leaves out KRaft mode
     */
    public List<Name> names(boolean secure) {
        if (only == null) {
            return secure ? List.of(Name.regent, Name.zookeeper) : List.of(Name.values());
        }
        if (secure && only.contains(Name.kraft)) {
            throw new CommandFailure(NO_SECURE_KRAFT);
        }
        if (only.isEmpty()) {
            throw new CommandFailure("--only must name at least one system");
        }
        return only.stream().distinct().sorted().toList();
    }

    /**
     * @param out where to announce a download
     * @throws CommandFailure when its jars are not there and cannot be fetched
     */
    public DrilledSystem find(Name name, PrintWriter out) {
        return switch (name) {
            case regent -> DrilledSystem.regent();
            case zookeeper -> DrilledSystem.kafka(KafkaMode.zookeeper, kafkaHome, "--kafka-home", out);
            case kraft -> DrilledSystem.kafka(KafkaMode.kraft, kraftHome, "--kraft-home", out);
        };
    }

    /** Whether {@link #find} fetches the system if it is not there yet. */
    public boolean mayDownload(Name name) {
        return Home.isClone() && name != Name.regent && (name == Name.kraft ? kraftHome : kafkaHome) == null;
    }
}
