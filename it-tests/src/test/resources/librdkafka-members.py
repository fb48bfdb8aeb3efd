"""The librdkafka program of MemberHost."""
import os
import sys
import threading

from confluent_kafka import Consumer, KafkaError, KafkaException

# librdkafka leaves it to the application to repeat a commit while the coordinator moves.
COORDINATOR_MOVES = {
    KafkaError.NOT_COORDINATOR,
    KafkaError.COORDINATOR_NOT_AVAILABLE,
    KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
    KafkaError._WAIT_COORD,
    KafkaError._TRANSPORT,
    # librdkafka times a heartbeat out after one heartbeat interval, which the tests shorten to 300 ms, even if it is queued
    # behind a commit that waits for replication. It then closes the connection. The commit fails with this code if it has
    # used up its two retries. Apache Kafka 4.4 gives the same error while a follower of __consumer_offsets is paused.
    KafkaError._TIMED_OUT,
}


def say(line):
    os.write(sys.stdout.fileno(), f"{line}\n".encode())


def commit(consumer, stop):
    while True:
        try:
            return consumer.commit(asynchronous=False)
        except KafkaException as failure:
            if failure.args[0].code() not in COORDINATOR_MOVES or stop.wait(0.1):
                raise


def consume(stop, group, name, topic, *settings):
    def reporter(event):
        return lambda _, partitions: [say(f"{event} {group} {name} {each.topic}-{each.partition}") for each in partitions]

    consumer = Consumer({
        "bootstrap.servers": sys.argv[1],
        "group.id": group,
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
        **dict(setting.split("=", 1) for setting in settings),
    })
    consumer.subscribe(topic.split(","), on_assign=reporter("assigned"), on_revoke=reporter("revoked"), on_lost=reporter("revoked"))
    while not stop.is_set():
        record = consumer.poll(0.3)
        if record is None:
            continue
        if record.error():
            # A subscribed topic may be created later.
            if record.error().code() == KafkaError.UNKNOWN_TOPIC_OR_PART:
                continue
            raise KafkaException(record.error())
        if "enable.auto.commit=true" not in settings:
            commit(consumer, stop)
            say(f"committed {group} {name} {record.value().decode()}")
    consumer.close()
    say(f"stopped {group} {name} {topic}")


threading.excepthook = lambda failure: say(f"FATAL {failure.exc_value!r}")
stops = {}
for line in sys.stdin:
    command, *words = line.split()
    member = tuple(words[:2])
    if command == "stop":
        stops.pop(member).set()
    else:
        stops[member] = threading.Event()
        threading.Thread(target=consume, args=(stops[member], *words), daemon=True).start()
