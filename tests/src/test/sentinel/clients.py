"""For SentinelClientsTest: prints "CLIENT laddr=HOST:PORT" after each command that succeeds.

The arguments are the Sentinel ports.
"""
import sys
import threading
import time

import redis


def repeat(title, client, command):
    while True:
        try:
            command(client)
            result = "laddr=" + client.client_info()["laddr"]
        except redis.RedisError as error:
            result = f"failed: {error!r}"
        sys.stdout.write(f"{title} {result}\n")
        sys.stdout.flush()
        time.sleep(0.2)


def sentinel():
    addresses = [("127.0.0.1", int(port)) for port in sys.argv[1:]]
    return redis.Sentinel(addresses, min_other_sentinels=2, sentinel_kwargs={"socket_timeout": 2})


replica = sentinel().slave_for("mymaster", socket_timeout=10)
threading.Thread(target=repeat, args=("redis-py-replica", replica, lambda to: to.get("py"))).start()
repeat("redis-py", sentinel().master_for("mymaster", socket_timeout=10), lambda to: to.incr("py"))
