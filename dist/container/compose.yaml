# Three brokers and a ZooKeeper, all from the image "regent": docker compose up --wait
# Clients on the host connect to localhost:19092, localhost:29092 or localhost:39092; other services to broker1:9092 and so on.
# docs/guide/container.md describes the variables.

x-broker: &broker
  image: regent
  restart: unless-stopped
  # Time for the controlled shutdown, in which the other brokers take over.
  stop_grace_period: 60s
  depends_on:
    zookeeper:
      condition: service_healthy

x-settings: &settings
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  KAFKA_CREATE_TOPICS: orders:6:3

services:
  zookeeper:
    image: regent
    restart: unless-stopped
    command: zookeeper --override clientPort=2181 --override clientPortAddress=0.0.0.0 --override dataDir=/data/zookeeper --override autopurge.purgeInterval=1
    healthcheck:
      test: echo srvr | nc -w 2 127.0.0.1 2181 | grep -q Mode
      interval: 2s
      start_period: 60s
    volumes:
      - zookeeper:/data

  broker1:
    <<: *broker
    environment:
      <<: *settings
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker1:9092,HOST://localhost:19092
    ports:
      - 127.0.0.1:19092:19092
    volumes:
      - broker1:/data

  broker2:
    <<: *broker
    environment:
      <<: *settings
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker2:9092,HOST://localhost:29092
    ports:
      - 127.0.0.1:29092:29092
    volumes:
      - broker2:/data

  broker3:
    <<: *broker
    environment:
      <<: *settings
      KAFKA_BROKER_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker3:9092,HOST://localhost:39092
    ports:
      - 127.0.0.1:39092:39092
    volumes:
      - broker3:/data

volumes:
  zookeeper:
  broker1:
  broker2:
  broker3:
