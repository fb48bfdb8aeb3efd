package io.regent.lab.drill.fault;

/** What a fault requires. */
public enum Need {
    /** One broker, which the user can choose. The others hit the active controller, ZooKeeper or all brokers. */
    VICTIM,
    /** Nodes that the drill has started itself. */
    OWN_CLUSTER,
    ZOOKEEPER,
    /** Several ZooKeeper servers. */
    ENSEMBLE,
    /** Hosts with a broker and a ZooKeeper server each, or in KRaft mode a controller. */
    HOSTS,
    /** Three racks of such hosts. */
    RACKS,
    /** A broker without a replica. */
    SPARE_BROKER,
    /** Partitions that accept writes without two of their replicas. */
    TWO_SPARE_REPLICAS,
    /** Connections that can be cut. */
    LINKS,
    /** Log directories that can be filled. */
    SMALL_DISK,
    /** Nodes whose access to files can be delayed, and whose flushes are noted. */
    SLOW_DISKS,
    /** A controller that executes plans: Regent's. */
    PLANS,
    /** Brokers that report to the in-sync probe, which only Regent's do. */
    PROBES,
    /** A controller that respects the marks of maintenance, which only Regent's does. */
    MAINTENANCE
}
