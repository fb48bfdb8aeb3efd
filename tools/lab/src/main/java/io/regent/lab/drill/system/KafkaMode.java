package io.regent.lab.drill.system;

/** The modes of an Apache Kafka cluster, as named on the command line. */
public enum KafkaMode {
    /** A controller elected through ZooKeeper, with Kafka 3.x. */
    zookeeper,

    /** A KRaft quorum (KIP-500), in which each node is broker and controller. */
    kraft
}
