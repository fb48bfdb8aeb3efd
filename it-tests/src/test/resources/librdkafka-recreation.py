"""Deletes and creates a topic under its clients, and prints what consumers read and what commits store.

Arguments: the bootstrap servers, the topic, and the seconds that each step may take.
"""
import sys
import time

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, Producer, TopicPartition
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


def stored(consumer):
    return consumer.committed([TopicPartition(topic, 0)], timeout)[0].offset


def position(offset):
    """Returns a position in another cluster, whose leader epoch the deleted topic has had too."""
    return [TopicPartition(topic, 0, offset, leader_epoch=0)]


create_and_write("old", 100)
# A commit of the old position after the creation would be stored, as in Kafka.
running, stopping = start("running", commits=False), start("restarted")
assert read(running, "old", 100) == read(stopping, "old", 100) == 100
stopping.close()

admin.delete_topics([topic], operation_timeout=timeout)[topic].result()
create_and_write("new", 300)

restarted = start("restarted")
print("running:", read(running, "new", 300))
print("restarted:", read(restarted, "new", 300))
restarted.close()

running.commit(offsets=position(70), asynchronous=False)
print("member:", stored(running))
running.close()

copied = f"{topic}-copied"
observer = Consumer({**client, "group.id": copied})
mirror = Producer({**client, "transactional.id": copied})
mirror.init_transactions(timeout)
mirror.begin_transaction()
mirror.send_offsets_to_transaction(position(80), observer.consumer_group_metadata(), timeout)
mirror.commit_transaction(timeout)
print("transaction:", stored(observer))

admin.alter_consumer_group_offsets([ConsumerGroupTopicPartitions(copied, position(90))])[copied].result()
print("admin:", stored(observer))
observer.close()

continuing = start("copied")
print("continued:", read(continuing, "new", 300))
continuing.close()
