"""Deletes and creates a topic under a producer and two consumers, and prints how many new records each consumer reads.

Arguments: the bootstrap servers, the topic, and the seconds that each step may take.
"""
import sys
import time

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic

servers, topic, timeout = sys.argv[1], sys.argv[2], int(sys.argv[3])
client = {"bootstrap.servers": servers, "allow.auto.create.topics": False}
admin = AdminClient(client)
producer = Producer(client)


def create_and_write(prefix, count):
    admin.create_topics([NewTopic(topic, 1, 1)], operation_timeout=timeout)[topic].result()
    for number in range(count):
        producer.produce(topic, f"{prefix}-{number}")
    assert producer.flush(timeout) == 0


def start(group, commits=True):
    settings = {"group.id": f"{topic}-{group}", "auto.offset.reset": "earliest", "enable.auto.commit": commits}
    consumer = Consumer({**client, **settings})
    consumer.subscribe([topic])
    return consumer


def read(consumer, prefix, count):
    """Returns the number of distinct records once the last one has arrived, or at the timeout."""
    values = set()
    deadline = time.monotonic() + timeout
    while f"{prefix}-{count - 1}" not in values and time.monotonic() < deadline:
        record = consumer.poll(0.1)
        if record is not None and not record.error():
            values.add(record.value().decode())
    return sum(value.startswith(prefix) for value in values)


create_and_write("old", 100)
running, stopping = start("running", commits=False), start("restarted")
assert read(running, "old", 100) == read(stopping, "old", 100) == 100
stopping.close()

admin.delete_topics([topic], operation_timeout=timeout)[topic].result()
create_and_write("new", 300)

restarted = start("restarted")
print("running:", read(running, "new", 300))
print("restarted:", read(restarted, "new", 300))
running.close()
restarted.close()
