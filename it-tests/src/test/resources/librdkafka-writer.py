"""Writes records with librdkafka, as JavaWriter does. Arguments: brokers, topic, and settings as KEY=VALUE."""
import sys
import threading

from confluent_kafka import Producer

servers, topic, *settings = sys.argv[1:]
producer = Producer({"bootstrap.servers": servers, **dict(setting.split("=", 1) for setting in settings)})


def report(error, record):
    print("failed" if error else "acknowledged", record.value().decode())


def poll():
    while True:
        producer.poll(0.002)
        sys.stdout.flush()


threading.Thread(target=poll, daemon=True).start()
for line in sys.stdin:
    partition, value = line.split()
    producer.produce(topic, value, partition=int(partition), on_delivery=report)
