"""Keeps 100 tasks in flight: each task sends the next one, and appends a byte to $DONE_FILE."""
import os

from celery import Celery
from celery.signals import worker_ready

app = Celery("celery_chain", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])


def send(number):
    chain.apply_async([number], queue=("high", "default", "low")[number % 3])


@app.task(name="chain")
def chain(number):
    send(number + 1)
    with open(os.environ["DONE_FILE"], "a") as done:
        done.write(".")
    return number


@worker_ready.connect
def start(**_):
    for number in range(100):
        send(number)
