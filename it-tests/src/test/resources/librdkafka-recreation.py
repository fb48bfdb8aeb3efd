"""Deletes and creates a topic under a producer and three consumers, and prints how many new records each one reads.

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


def start(group):
    settings = {"group.id": f"{topic}-{group}", "auto.offset.reset": "earliest"}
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
running, stopping, closing = start("running"), start("restarted"), start("late")
assert read(running, "old", 100) == read(stopping, "old", 100) == read(closing, "old", 100) == 100
old_position = closing.position(closing.assignment())
closing.close()
stopping.close()

admin.delete_topics([topic], operation_timeout=timeout)[topic].result()
create_and_write("new", 300)

# Whether close() commits the old position after the creation is a race, so this sends that commit itself.
committer = Consumer({**client, "group.id": f"{topic}-late"})
committer.commit(offsets=old_position, asynchronous=False)
committer.close()

restarted, late = start("restarted"), start("late")
print("running:", read(running, "new", 300))
print("restarted:", read(restarted, "new", 300))
print("committed late:", read(late, "new", 300))
late.commit(offsets=late.position(late.assignment()), asynchronous=False)
print("new position:", late.committed(late.assignment(), timeout)[0].offset)
late.close()
running.close()
restarted.close()
