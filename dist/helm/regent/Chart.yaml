apiVersion: v2
name: regent
description: Kafka-compatible brokers with a ZooKeeper-elected controller
type: application
version: 0.10.0
appVersion: "0.10.0"
keywords: [kafka, zookeeper]
