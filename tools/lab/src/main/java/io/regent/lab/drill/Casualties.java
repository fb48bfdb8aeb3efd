package io.regent.lab.drill;

import com.google.common.base.Joiner;
import io.regent.lab.drill.observe.BrokerView;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.Ensemble;
import io.regent.lab.drill.system.Site;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that the fault of one round hits.
 *
 * @param victim the chosen broker
 * @param site the victim, and the nodes that fail with it
 * @param zooKeeperLeader the server that leads before the loss of a host or a rack; empty for other faults, and in
 *     KRaft mode
 * @param killedBefore a broker that is dead already, and returns with the victim
 */
record Casualties(BrokerAddress victim, Site site, OptionalInt zooKeeperLeader, Optional<BrokerAddress> killedBefore) {
    Casualties(BrokerAddress victim, Site site, OptionalInt zooKeeperLeader) {
        this(victim, site, zooKeeperLeader, Optional.empty());
    }

    static Casualties of(BrokerAddress victim) {
        return new Casualties(victim, Site.broker(victim.id()), OptionalInt.empty());
    }

    static Casualties together(BrokerAddress victim, BrokerAddress other) {
        List<Integer> ids = Stream.of(victim.id(), other.id()).sorted().toList();
        return new Casualties(victim, new Site(ids, List.of()), OptionalInt.empty());
    }

    Casualties after(BrokerAddress killed) {
        return new Casualties(victim, site, zooKeeperLeader, Optional.of(killed));
    }

    boolean includesZooKeeperLeader() {
        return zooKeeperLeader.stream().anyMatch(site.servers()::contains);
    }

    List<BrokerAddress> brokersIn(BrokerView cluster) {
        return site.brokers().stream()
                .map(id -> cluster.live().getOrDefault(id, victim))
                .distinct()
                .toList();
    }

    List<Integer> survivorsOf(Ensemble ensemble) {
        return ensemble.servers().stream()
                .filter(server -> !site.servers().contains(server))
                .toList();
    }

    /** The brokers for a heading, such as "brokers 1, 4, 7". */
    String brokersText() {
        return (site.brokers().size() == 1 ? "broker " : "brokers ")
                + Joiner.on(", ").join(site.brokers());
    }

    /** The end of a heading that names the ZooKeeper servers; empty without any. */
    String serversText() {
        return site.servers().stream()
                .map(server -> ", with ZooKeeper " + server
                        + (zooKeeperLeader.equals(OptionalInt.of(server)) ? " (the leader)" : " (a follower)"))
                .collect(Collectors.joining());
    }
}
