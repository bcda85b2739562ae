"""A task that counts how often it is done. Run as a program, it sends JOBS of them."""
import os
import time

from celery import Celery
from redis import Redis

redis = Redis.from_url(os.environ["REDIS_URL"])
app = Celery("celery_jobs", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])


@app.task(name="count")
def count(number):
    redis.hincrby("done:celery", number)
    return number


if __name__ == "__main__":
    for number in range(int(os.environ["JOBS"])):
        result = count.apply_async([number], queue=("high", "default", "low")[number % 3])
        time.sleep(0.1)
        assert result.get() == number
