"""A job that counts how often it is done. Run as a program, it enqueues JOBS of them."""
import os
import time

from redis import Redis
from rq import Queue

redis = Redis.from_url(os.environ["REDIS_URL"])


def count(number):
    redis.hincrby("done:rq", number)


if __name__ == "__main__":
    queues = [Queue(name, connection=redis) for name in ("high", "default", "low")]
    job = None
    for number in range(int(os.environ["JOBS"])):
        # RQ manages job dependencies with WATCH and MULTI.
        job = queues[number % 3].enqueue("rq_jobs.count", number, depends_on=job if number % 5 == 4 else None)
        time.sleep(0.1)
