"""redis-py with every time series command that it has: python time_series.py PORT PROTOCOL"""

import sys

import redis

port, protocol = int(sys.argv[1]), int(sys.argv[2])
ts = redis.Redis(port=port, protocol=protocol, decode_responses=True).ts()


def same(actual, expected):
    assert actual == expected, f"{actual!r} is not {expected!r}"


def pairs(samples):
    return [tuple(sample) for sample in samples]


def entry(reply, name):
    """RESP3 has one map of all series, and RESP2 a list of maps."""
    return reply[name] if isinstance(reply, dict) else reply[0][name]


same(ts.create("raw", retention_msecs=1000, labels={"room": "a"}), True)
same(ts.alter("raw", duplicate_policy="sum"), True)
same(ts.create("sums"), True)
same(ts.createrule("raw", "sums", "sum", 10), True)
same(ts.add("raw", 1, 0.5), 1)
same(ts.madd([("raw", 1, 1), ("raw", 2, 2)]), [1, 2])
same(ts.incrby("raw", 3, timestamp=11), 11)
same(ts.decrby("raw", 1, timestamp=12), 12)
same(pairs([ts.get("sums"), ts.get("sums", latest=True)]), [(0, 3.5), (10, 9)])
same(pairs(ts.range("raw", "-", "+", aggregation_type="max", bucket_size_msec=10)), [(0, 2), (10, 5)])
same(pairs(ts.revrange("raw", "-", "+", count=1)), [(12, 4)])
same(list(ts.queryindex(["room=a"])), ["raw"])
same(entry(ts.mget(["room=a"], with_labels=True), "raw")[0], {"room": "a"})
same(pairs(entry(ts.mrange(0, 1, ["room=a"]), "raw")[-1]), [(1, 1.5)])
grouped = ts.mrevrange(0, 2, ["room=a"], groupby="room", reduce="max")
same(pairs(entry(grouped, "room=a")[-1]), [(2, 2), (1, 1.5)])
same(len(ts.info("raw")["rules"]), 1)
same(ts.delete("raw", 0, 5), 2)
same(ts.deleterule("raw", "sums"), True)
