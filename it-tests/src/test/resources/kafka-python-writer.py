"""Writes records with kafka-python and no retries, as JavaWriter does. Arguments: brokers, topic."""
import os
import sys

from kafka import KafkaProducer

servers, topic = sys.argv[1:]
producer = KafkaProducer(bootstrap_servers=servers.split(","), acks=1, retries=0)


def report(outcome, value, _):
    # Two threads report, so each line is a single write.
    os.write(sys.stdout.fileno(), f"{outcome} {value}\n".encode())


for line in sys.stdin:
    partition, value = line.split()
    sent = producer.send(topic, value.encode(), partition=int(partition))
    sent.add_callback(report, "acknowledged", value)
    sent.add_errback(report, "failed", value)
