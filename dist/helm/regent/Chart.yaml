apiVersion: v2
name: regent
description: Kafka-compatible brokers with a ZooKeeper-elected controller
type: application
version: 1.4.0
appVersion: "1.4.0"
keywords: [kafka, zookeeper]
