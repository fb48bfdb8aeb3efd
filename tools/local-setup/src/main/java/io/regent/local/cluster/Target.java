package io.regent.local.cluster;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/** The nodes that a command applies to, as named by the user. */
public sealed interface Target {
    /** For the help of a parameter. */
    String HELP =
            "A broker id, controller, leader-of TOPIC-PARTITION, zookeeper (all its servers), zookeeper-N, zookeeper-leader, or all.";

    int ZOOKEEPER_TIMEOUT_MS = 5_000;

    /** The broker of this id. */
    record Broker(int id) implements Target {}

    /** The active controller. */
    record Controller() implements Target {}

    /** All servers of the cluster's ZooKeeper. */
    record ZooKeeper() implements Target {}

    /** One ZooKeeper server, counted from 1. */
    record ZooKeeperServer(int number) implements Target {}

    /** The leader of the ensemble. */
    record ZooKeeperLeader() implements Target {}

    /** The leader of this partition. */
    record LeaderOf(String topic, int partition) implements Target {}

    /** Every node. */
    record All() implements Target {}

    /** The words for targets, for completion. */
    final class Words implements Iterable<String> {
        private static final List<String> ALL =
                List.of("controller", "leader-of", "zookeeper", "zookeeper-leader", "all");

        @Override
        public Iterator<String> iterator() {
            return ALL.iterator();
        }
    }

    /**
     * Reads targets that are separated by blanks or commas. No words mean all nodes.
     *
     * @throws CommandFailure naming the error
     */
    static List<Target> parse(List<String> arguments) {
        List<Target> targets = new ArrayList<>();
        Iterator<String> words =
                arguments.stream().flatMap(Splitter.on(',')::splitToStream).iterator();
        while (words.hasNext()) {
            String word = words.next();
            targets.add(
                    switch (word) {
                        case "controller" -> new Controller();
                        case "zookeeper" -> new ZooKeeper();
                        case "zookeeper-leader" -> new ZooKeeperLeader();
                        case "all" -> new All();
                        case "leader-of" -> leaderOf(words);
                        default -> numbered(word);
                    });
        }
        return targets.isEmpty() ? List.of(new All()) : targets;
    }

    private static Target numbered(String word) {
        String digits = word.replaceFirst("^zookeeper-", "");
        int number = number(digits).orElseThrow(() -> unknown(word));
        return digits.equals(word) ? new Broker(number) : new ZooKeeperServer(number);
    }

    private static CommandFailure unknown(String word) {
        String id = word.replaceFirst("^broker-?(?=\\d+$)", "");
        Optional<String> meant = word.equals("zk")
                ? Optional.of("zookeeper")
                : number(id).map(String::valueOf).or(() -> Nearest.to(word, Words.ALL));
        return new CommandFailure(
                "a target is a broker id, controller, zookeeper, all or leader-of TOPIC-PARTITION, not: " + word
                        + meant.map(target -> "; did you mean " + target + "?").orElse(""));
    }

    private static LeaderOf leaderOf(Iterator<String> words) {
        if (!words.hasNext()) {
            throw new CommandFailure("leader-of needs a partition, as in: leader-of orders-0");
        }
        String text = words.next();
        int dash = text.lastIndexOf('-');
        return number(text.substring(dash + 1))
                .filter(partition -> dash > 0)
                .map(partition -> new LeaderOf(text.substring(0, dash), partition))
                .orElseThrow(() ->
                        new CommandFailure("a partition is written TOPIC-PARTITION, as in orders-0, not: " + text));
    }

    private static Optional<Integer> number(String text) {
        return Optional.ofNullable(Ints.tryParse(text)).filter(number -> number >= 0);
    }

    /**
     * The nodes that the targets stand for at this moment, each once.
     *
     * @throws CommandFailure if a target stands for no node of the cluster
     */
    static List<NodeName> resolve(List<Target> targets, LocalCluster cluster) {
        return targets.stream()
                .flatMap(target -> target.in(cluster).stream())
                .distinct()
                .toList();
    }

    private List<NodeName> in(LocalCluster cluster) {
        return switch (this) {
            case All all -> cluster.nodes();
            case ZooKeeper zooKeeper -> cluster.state().zooKeepers();
            case ZooKeeperServer server -> server(cluster, server.number());
            case ZooKeeperLeader leader ->
                List.of(cluster.zooKeeperLeader()
                        .orElseThrow(() -> new CommandFailure(
                                cluster.state().hasEnsemble()
                                        ? "ZooKeeper has no leader now"
                                        : "a single ZooKeeper server has no leader; its target is zookeeper")));
            case Broker broker -> member(cluster, broker.id());
            case Controller controller ->
                read(
                        cluster,
                        view -> view.controller().brokerId(),
                        "there is no active controller now: /controller does not exist in ZooKeeper");
            case LeaderOf of ->
                read(
                        cluster,
                        view -> view.leaderOf(of.topic(), of.partition()),
                        of.topic() + "-" + of.partition() + " has no leader now");
        };
    }

    private static List<NodeName> read(LocalCluster cluster, ToIntFunction<ZooKeeperView> broker, String whenNone) {
        try (ZooKeeperView view = cluster.viewZooKeeper(ZOOKEEPER_TIMEOUT_MS)) {
            int id = broker.applyAsInt(view);
            if (id == ActiveController.NO_BROKER) {
                throw new CommandFailure(whenNone);
            }
            return member(cluster, id);
        }
    }

    private static List<NodeName> member(LocalCluster cluster, int id) {
        Set<Integer> ids = cluster.state().brokerPorts().keySet();
        if (!ids.contains(id)) {
            throw new CommandFailure("there is no broker " + id + " in this cluster; it has " + ids);
        }
        return List.of(NodeName.broker(id));
    }

    private static List<NodeName> server(LocalCluster cluster, int number) {
        int servers = cluster.state().zooKeepers().size();
        if (number < 1 || number > servers) {
            throw new CommandFailure("there is no zookeeper-" + number + " in this cluster; it has "
                    + Units.count(servers, "ZooKeeper server"));
        }
        return List.of(NodeName.zooKeeper(number));
    }
}
