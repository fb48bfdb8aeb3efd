apiVersion: v2
name: kafka
description: >-
  Apache Kafka with the names, ids, listeners, users and volumes that Bitnami's chart 31.5.0 has in ZooKeeper mode.
  The value "image" provides Java, and "jars" is the node's directory with Kafka's jars.
version: 1.0.0
