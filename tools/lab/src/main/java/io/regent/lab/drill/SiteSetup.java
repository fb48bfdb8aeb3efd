package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.lab.drill.fault.LostSite;
import io.regent.lab.drill.fault.Victim;
import io.regent.lab.drill.observe.BrokerView;
import io.regent.lab.drill.observe.ControllerWatch;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.Ensemble;
import io.regent.lab.drill.system.Site;
import io.regent.metadata.znode.ControllerZnode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.zookeeper.data.Stat;

/**
 * Prepares the loss of a host or a rack, so that each round measures the same case. A loss leaves the controller,
 * ZooKeeper's leader and all sessions on the survivors, so without this the next round would be another, often easier
 * one.
 *
 * <p>Only the drill's thread uses it.
 *
 * @param before the healthy cluster
 */
record SiteSetup(DrillContext context, LostSite fault, BrokerView before) {
    /** Brokers stay paused for no longer than this, which is well below the time after which one is declared dead. */
    private static final long MAX_PAUSE_MS = 700;

    /** The time for a session to reach its next server, before the drill looks for it again. */
    private static final long RECONNECT_MS = 300;

    /** Chooses a site with these roles, after moving the controller if there is none. */
    Casualties prepare(Victim.Roles roles) {
        if (context.controllerWatch().isEmpty()) {
            // In KRaft mode, the leader of the quorum has both roles.
            int leader = before.controller().brokerId();
            return prepare(
                    roles.controller() || roles.zooKeeperLeader()
                            ? leader
                            : context.cluster().voters().stream()
                                    .map(BrokerAddress::id)
                                    .filter(id -> !siteOf(leader).brokers().contains(id))
                                    .findFirst()
                                    .orElseThrow());
        }
        int leader = awaitLeader();
        List<Site> sites = ensemble().servers().stream().map(this::siteOf).toList();
        Set<Integer> suitable = before.live().keySet().stream()
                .filter(id -> choose(sites, roles, id, leader).isPresent())
                .collect(Collectors.toSet());
        require(() -> hasControllerAmong(suitable), "move the controller to one of the brokers " + suitable);
        int controller = watch().controller().brokerId();
        Site site = choose(sites, roles, controller, leader)
                .orElseThrow(() -> new CommandFailure("the controller changed before the fault"));
        return prepare(roles.controller() ? controller : site.brokers().getFirst());
    }

    /**
     * Moves the brokers' sessions to the site of this broker, which is the worst case, and the drill's own session away
     * from it.
     */
    Casualties prepare(int broker) {
        Site site = siteOf(broker);
        if (context.controllerWatch().isEmpty()) {
            return new Casualties(before.live().get(broker), site, OptionalInt.empty());
        }
        Casualties casualties = new Casualties(before.live().get(broker), site, OptionalInt.of(awaitLeader()));
        List<Integer> survivors = casualties.survivorsOf(ensemble());
        watch().moveTo(ensemble().connectString(survivors.getFirst()));
        // The first transaction loads classes, which must not fall into the measured time.
        watch().commitEmptyTransaction();
        if (!site.servers().isEmpty()) {
            require(() -> hasAllSessions(site, survivors), "move the brokers' sessions to ZooKeeper " + site.servers());
        }
        return casualties;
    }

    /** The first of the sites that has exactly these roles. */
    static Optional<Site> choose(List<Site> sites, Victim.Roles roles, int controller, int zooKeeperLeader) {
        return sites.stream()
                .filter(site -> site.brokers().contains(controller) == roles.controller())
                .filter(site -> site.servers().contains(zooKeeperLeader) == roles.zooKeeperLeader())
                .findFirst();
    }

    /** Waits until all servers serve, as the last victim may still be joining, and returns their leader. */
    private int awaitLeader() {
        List<Ensemble.Role> roles = new ArrayList<>();
        require(
                () -> {
                    roles.clear();
                    ensemble().servers().forEach(server -> roles.add(ensemble().roleOf(server)));
                    return !roles.contains(Ensemble.Role.ELECTING)
                            && Collections.frequency(roles, Ensemble.Role.LEADER) == 1;
                },
                "find all ZooKeeper servers serving under one leader");
        return ensemble().servers().get(roles.indexOf(Ensemble.Role.LEADER));
    }

    /** If the controller is another broker, this forces an election while all unsuitable brokers are paused. */
    private boolean hasControllerAmong(Set<Integer> suitable) {
        ActiveController controller = watch().controller();
        if (!controller.exists() || suitable.contains(controller.brokerId())) {
            return controller.exists();
        }
        List<BrokerAddress> others = before.live().values().stream()
                .filter(broker -> !suitable.contains(broker.id()))
                .toList();
        try {
            others.forEach(context.cluster().nodes()::pause);
            ZooKeeperView.call(
                    "delete " + ControllerZnode.PATH,
                    () -> watch().curator().delete().quietly().forPath(ControllerZnode.PATH));
            context.waiter().await(() -> watch().controller().exists(), MAX_PAUSE_MS);
        } finally {
            others.forEach(context.cluster().nodes()::resume);
        }
        return false;
    }

    /** Disconnects the sessions that are on other servers. */
    private boolean hasAllSessions(Site site, List<Integer> otherServers) {
        List<Long> elsewhere = before.live().keySet().stream()
                .map(this::sessionOf)
                .filter(session ->
                        site.servers().stream().noneMatch(server -> ensemble().hasSession(server, session)))
                .toList();
        for (long session : elsewhere) {
            otherServers.stream()
                    .filter(server -> ensemble().hasSession(server, session))
                    .findFirst()
                    .ifPresent(server -> ensemble().disconnect(server, session));
        }
        if (!elsewhere.isEmpty()) {
            context.waiter().sleep(RECONNECT_MS);
        }
        return elsewhere.isEmpty();
    }

    /** The session of a broker, or 0 while it is not registered. */
    private long sessionOf(int broker) {
        String path = "/brokers/ids/" + broker;
        Stat stat = ZooKeeperView.call(
                "read " + path, () -> watch().curator().checkExists().forPath(path));
        return stat == null ? 0 : stat.getEphemeralOwner();
    }

    private void require(BooleanSupplier condition, String action) {
        if (!context.waiter().await(condition)) {
            throw new CommandFailure("cannot " + action + " within "
                    + context.waiter().timeoutMs() / 1_000 + " s, so the next fault is not injected");
        }
    }

    private Site siteOf(int broker) {
        return fault.around(broker, before.live().size(), ensemble().servers().size());
    }

    private Ensemble ensemble() {
        return context.cluster().nodes().ensemble();
    }

    private ControllerWatch watch() {
        return context.controllerWatch().orElseThrow();
    }
}
