# Writes and reads a key through one client object, which has a name and selects a database when it connects.
import itertools
import os
import time

import redis

name = os.environ["NAME"]

print("connecting", flush=True)
client = redis.Redis.from_url(os.environ["REDIS_URL"] + "/1", client_name=name)
for number in itertools.count():
    try:
        client.set(name, number)
        value = client.get(name)
        print("ok" if int(value) == number else f"failed: read {value} for {number}", flush=True)
    except redis.RedisError as error:
        print("failed:", error, flush=True)
    time.sleep(0.2)
