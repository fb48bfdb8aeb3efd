package io.regent.admin.health;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.output.TextTable;
import io.regent.broker.health.DownServers;
import io.regent.common.HealthFinding;
import io.regent.zk.client.ServerRole;
import io.regent.zk.client.ServerStatus;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.client.ConnectStringParser;

/**
 * The roles of ZooKeeper's servers at one moment, as a command has found them by asking each. Immutable.
 *
 * <p>Each entry of a connect string counts as one server. The entries need not be the ensemble: they may name only a
 * load balancer, or a server that has been removed. So the ensemble's size comes from a serving server. If that does
 * not tell it, each entry is taken for a member, and one that does not serve for a voter.
 *
 * <p>If the command could not ask all servers, the brokers' warnings count too. Those take a minute to appear.
 *
 * @param roles by address, in the order of the connect string
 * @param members the size of the ensemble, if a server has reported it
 * @param reported the brokers' warnings about servers that are down
 */
public record ZooKeeperServers(Map<String, ServerRole> roles, Optional<Members> members, List<HealthFinding> reported) {
    /** No server was asked. */
    public static final ZooKeeperServers NONE = new ZooKeeperServers(Map.of(), Optional.empty(), List.of());

    /** No smaller ensemble outlives one of its servers. */
    private static final int USUAL_VOTERS = 3;

    public record Members(int voters, int observers) {
        /** Reads a response to {@code conf}, or the znode of the configuration. Empty if it names no server. */
        static Optional<Members> parse(String response) {
            List<String> servers =
                    response.lines().filter(line -> line.startsWith("server.")).toList();
            int observers = (int)
                    servers.stream().filter(line -> line.contains(":observer")).count();
            return servers.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Members(servers.size() - observers, observers));
        }
    }

    /**
     * Asks all servers of a connect string at once. Blocks.
     *
     * @param timeout limit for each look-up, connection and read
     */
    public static ZooKeeperServers ask(String connect, ZkSecurity security, Duration timeout) {
        int timeoutMs = (int) timeout.toMillis();
        var pending = Maps.toMap(
                ZkSettings.entriesOf(connect),
                entry -> Background.start(() -> ServerRole.ask(entry, security, timeoutMs)));
        Map<String, ServerRole> roles =
                Maps.toMap(pending.keySet(), entry -> pending.get(entry).join());
        Optional<Members> members = roles.entrySet().stream()
                .filter(server -> server.getValue().serves())
                .min(Map.Entry.comparingByValue())
                .flatMap(server -> server.getValue() == ServerRole.STANDALONE
                        ? Optional.of(new Members(1, 0))
                        : members(server.getKey(), security, timeoutMs)
                                .or(() -> roles.values().stream().allMatch(ServerRole::serves)
                                        ? Optional.empty()
                                        : storedMembers(server.getKey(), security, timeoutMs)));
        return new ZooKeeperServers(roles, members, List.of());
    }

    private static Optional<Members> members(String entry, ZkSecurity security, int timeoutMs) {
        InetSocketAddress name =
                new ConnectStringParser(entry).getServerAddresses().getFirst();
        try {
            return Members.parse(ServerStatus.readConfiguration(
                    new InetSocketAddress(name.getHostString(), name.getPort()), security, timeoutMs));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Reads the members from their znode. That needs a session, so it is done only if an entry does not serve. */
    private static Optional<Members> storedMembers(String entry, ZkSecurity security, int timeoutMs) {
        try (ZooKeeperView view = ZooKeeperView.connect(entry, timeoutMs, security)) {
            byte[] config = ZooKeeperView.call(
                    "read the members", () -> view.curator().getData().forPath(ZooDefs.CONFIG_NODE));
            return Members.parse(new String(config, StandardCharsets.UTF_8));
        } catch (CommandFailure e) {
            return Optional.empty();
        }
    }

    /**
     * Asks the servers of the brokers' connect string instead, if servers are missing here and that string has more.
     * Blocks.
     */
    public ZooKeeperServers orThoseOf(
            Supplier<Optional<String>> brokersConnect, ZkSecurity security, Duration timeout) {
        return count(role -> role != ServerRole.OBSERVER) >= voters()
                ? this
                : brokersConnect
                        .get()
                        .filter(connect -> ZkSettings.entriesOf(connect).size() > roles.size())
                        .map(connect -> ask(connect, security, timeout))
                        .filter(ZooKeeperServers::isReached)
                        .orElse(this);
    }

    /** Adds those of the brokers' warnings that are about ZooKeeper's servers. */
    public ZooKeeperServers withReported(List<HealthFinding> warnings) {
        return new ZooKeeperServers(
                roles, members, warnings.stream().filter(DownServers::isWarning).toList());
    }

    /**
     * Whether any server has reported its state. If none has, the fault may lie with the command's host or settings.
     */
    private boolean isReached() {
        return count(role -> role.serves() || role == ServerRole.NOT_SERVING) > 0;
    }

    private boolean isComplete() {
        return isReached() && count(role -> role != ServerRole.UNKNOWN && role != ServerRole.OBSERVER) >= voters();
    }

    private int voters() {
        return members.map(Members::voters).orElse(Math.max(USUAL_VOTERS, count(role -> role != ServerRole.OBSERVER)));
    }

    private int count(Predicate<ServerRole> condition) {
        return (int) roles.values().stream().filter(condition).count();
    }

    /** Returns a warning for each server that does not serve. */
    public List<HealthFinding> warnings() {
        List<HealthFinding> found = new ArrayList<>();
        List<String> addresses = isReached() ? List.copyOf(roles.keySet()) : List.of();
        for (String address : addresses) {
            if (!roles.get(address).serves() && roles.get(address) != ServerRole.UNKNOWN) {
                found.add(DownServers.warning(addresses.indexOf(address) + 1, addresses.size(), address));
            }
        }
        return isComplete()
                ? found
                : DownServers.oncePerServer(Stream.concat(found.stream(), reported.stream())
                        .distinct()
                        .toList());
    }

    /** Returns the {@link #warnings}, unless all members serve. The warnings are then about removed servers. */
    public List<HealthFinding> missing() {
        return members.filter(all -> count(ServerRole::serves) >= all.voters() + all.observers())
                        .isPresent()
                ? List.of()
                : warnings();
    }

    /** Whether a voter is down, and the quorum would not outlive another. */
    public boolean isQuorumAtRisk() {
        int down = Math.min(missing().size(), voters() - count(role -> role.serves() && role != ServerRole.OBSERVER));
        return down > 0 && voters() - down - 1 <= voters() / 2;
    }

    /** Whether the ensemble is too small to outlive any of its servers. */
    public boolean isNeverSafe() {
        return voters() < USUAL_VOTERS;
    }

    /** Says, as a clause, that a server may be down unnoticed. Empty if all have been asked. */
    public Optional<String> gap() {
        return isComplete()
                ? Optional.empty()
                : Optional.of(
                        (isReached() ? "not all" : "none") + " of ZooKeeper's servers could be asked for their roles"
                                + (isReached() ? " (each needs an entry in zookeeper.connect)" : " from this host"));
    }

    public List<String> table() {
        TextTable table = new TextTable("ZOOKEEPER", "ROLE");
        roles.forEach(
                (address, role) -> table.row(address, JsonValues.word(role).replace('-', ' ')));
        return Stream.concat(table.lines().stream(), gap().map(text -> "Note: " + text + ".").stream())
                .toList();
    }

    public Document document() {
        return Document.of(
                        "servers",
                        roles.entrySet().stream()
                                .map(server -> Document.of("address", server.getKey())
                                        .with("role", JsonValues.word(server.getValue())))
                                .toList())
                .with("complete", isComplete())
                .with("quorumAtRisk", isQuorumAtRisk());
    }
}
