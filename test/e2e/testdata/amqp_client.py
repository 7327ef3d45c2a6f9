"""Usage: amqp_client.py publish|list ADDRESS

publish sends numbered persistent messages until it is killed, and prints each number that the
broker confirmed. list prints the messages in the queue and leaves them there.
"""

import itertools
import sys
import time
from typing import Any

import pika

QUEUE = "orders"


def open_channel(address: str) -> Any:
    login = pika.PlainCredentials("shop", "shop")
    settings = pika.ConnectionParameters(address, credentials=login, heartbeat=10)
    return pika.BlockingConnection(settings).channel()


def publish(address: str) -> None:
    numbers = itertools.count(1)
    persistent = pika.BasicProperties(delivery_mode=2)
    while True:
        try:
            channel = open_channel(address)
            channel.confirm_delivery()
            channel.queue_declare(QUEUE, durable=True)
            for number in numbers:
                channel.basic_publish("", QUEUE, str(number), persistent, mandatory=True)
                print(number, flush=True)
                time.sleep(0.25)
        except (pika.exceptions.AMQPError, OSError):
            time.sleep(1)


def list_messages(address: str) -> None:
    channel = open_channel(address)
    for _ in range(channel.queue_declare(QUEUE, passive=True).method.message_count):
        print(channel.basic_get(QUEUE)[2].decode())
    channel.close()  # returns the unacknowledged messages to the queue


if __name__ == "__main__":
    {"publish": publish, "list": list_messages}[sys.argv[1]](sys.argv[2])
