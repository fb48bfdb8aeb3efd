package io.regent.lab.compare;

import io.regent.lab.drill.SystemOptions;

/** How a kind of cluster chooses and replaces its controller, and what that costs. The times are the defaults. */
enum Election {
    REGENT(
            "The first broker to create the znode /controller is the controller, and raises /controller_epoch with it. The others watch the"
                    + " znode, and keep a copy of the metadata.",
            "Brokers take a peer for dead when its connections close and new ones are refused, or when most of them hear nothing from it for"
                    + " 2 s. They remove its znode and run at once. The epoch fences the old controller.",
            "It needs a ZooKeeper, a pause of 2 s already causes a failover, and it has neither all features of Apache Kafka nor its years in"
                    + " production."),
    ZOOKEEPER(
            "The first broker to create the znode /controller is the controller, and raises /controller_epoch with it. The others watch the"
                    + " znode.",
            "The znode goes when its owner's ZooKeeper session ends: at once in a controlled shutdown, otherwise 18 s after its last heartbeat."
                    + " The next controller reads all metadata from ZooKeeper. The epoch fences the old one.",
            "It sits out short pauses and has many years in production. It needs a ZooKeeper, a takeover grows with the number of partitions,"
                    + " and Apache Kafka 4 has no such mode."),
    KRAFT(
            "The voters elect the leader of their metadata log. A candidate raises the epoch and needs a majority; each voter has one vote an"
                    + " epoch, for a log that is at least as far as its own.",
            "The voters' fetches are their heartbeats: after 2 s without an answer they elect again, and the winner has the metadata already."
                    + " A broker's partitions move when the controller has had no heartbeat from it for 9 s.",
            "It needs no ZooKeeper, a takeover hardly grows with the number of partitions, and Apache Kafka is developed for it. With voters on"
                    + " nodes of their own, as advised for production, a controller's death stops no writes.");

    final String chosen;
    final String replaced;
    final String tradeOff;

    Election(String chosen, String replaced, String tradeOff) {
        this.chosen = chosen;
        this.replaced = replaced;
        this.tradeOff = tradeOff;
    }

    static Election of(SystemOptions.Name system) {
        return switch (system) {
            case regent -> REGENT;
            case zookeeper -> ZOOKEEPER;
            case kraft -> KRAFT;
        };
    }
}
