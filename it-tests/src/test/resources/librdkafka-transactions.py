"""Commits a transaction, aborts another and is fenced by a second producer: librdkafka-transactions.py BOOTSTRAP TOPIC"""
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

TIMEOUT_S = 60
bootstrap, topic = sys.argv[1:]


def producer():
    made = Producer({"bootstrap.servers": bootstrap, "transactional.id": topic})
    made.init_transactions(TIMEOUT_S)
    made.list_topics(topic, TIMEOUT_S)
    return made


def consumer(isolation):
    return Consumer(
        {"bootstrap.servers": bootstrap, "group.id": topic, "isolation.level": isolation, "enable.auto.commit": False}
    )


def begin(sender, value, consumed=None):
    sender.begin_transaction()
    sender.produce(topic, value)
    sender.flush(TIMEOUT_S)
    if consumed:
        offsets = [TopicPartition(topic, 0, consumed)]
        sender.send_offsets_to_transaction(offsets, group.consumer_group_metadata(), TIMEOUT_S)
    return sender


def read(isolation):
    reader = consumer(isolation)
    reader.assign([TopicPartition(topic, 0, 0)])
    seen = []
    while "successor" not in seen:
        seen.append(reader.poll(TIMEOUT_S).value().decode())
    print(f"{isolation}:", *seen)
    reader.close()


group = consumer("read_committed")
first = producer()
begin(first, "committed", consumed=1).commit_transaction(TIMEOUT_S)
begin(first, "aborted", consumed=2).abort_transaction(TIMEOUT_S)
begin(first, "fenced", consumed=3)
begin(producer(), "successor").commit_transaction(TIMEOUT_S)
try:
    first.commit_transaction(TIMEOUT_S)
except KafkaException as refusal:
    print(f"refused with {refusal.args[0].name()}, fatal: {refusal.args[0].fatal()}")
read("read_committed")
read("read_uncommitted")
print("consumed up to", group.committed([TopicPartition(topic, 0)], TIMEOUT_S)[0].offset)
group.close()
