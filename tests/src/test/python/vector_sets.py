"""redis-py with every vector set command that it has: python vector_sets.py PORT PROTOCOL"""

import sys

import redis

client = redis.Redis(port=int(sys.argv[1]), protocol=int(sys.argv[2]), decode_responses=True)
sets = client.vset()


def same(actual, expected):
    assert actual == expected, f"{actual!r} is not {expected!r}"


same(sets.vadd("v", [2, 0], "east"), 1)
same(sets.vadd("v", [0, 1], "north", attributes={"n": 1}), 1)
same(sets.vsim("v", "east"), ["east", "north"])
same(sets.vsim("v", [1, 0], with_scores=True, filter=".n == 1"), {"north": 0.5})
same(sets.vemb("v", "east"), [2, 0])
same(sets.vemb("v", "east", raw=True)["l2"], 2)
same(sets.vlinks("v", "east", with_scores=True), [{"north": 0.5}])
same(sets.vsetattr("v", "east", {"n": 2}), 1)
same(sets.vgetattr("v", "east"), {"n": 2})
same(sets.vinfo("v")["quant-type"], "int8")
same(sets.vrange("v", "(east", "+"), ["north"])
same(sets.vdim("v"), 2)
same(sets.vrem("v", "east"), 1)
same(sets.vcard("v"), 1)
same(sets.vrandmember("v"), "north")
