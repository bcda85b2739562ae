"""redis-py with every JSON and Bloom filter command that it has: python modules.py PORT PROTOCOL"""

import sys
import warnings

import redis

warnings.simplefilter("ignore", DeprecationWarning)
port, protocol = int(sys.argv[1]), int(sys.argv[2])
client = redis.Redis(port=port, protocol=protocol, decode_responses=True)
json, bf = client.json(), client.bf()


def same(actual, expected, in_resp3=None):
    expected = in_resp3 if protocol == 3 and in_resp3 is not None else expected
    assert actual == expected, f"{actual!r} is not {expected!r}"


doc = {"name": "Zoë 😀", "n": 2, "on": True, "list": [1, 2], "nested": {"n": 1.5}, "big": 2**64 - 1}
same(json.set("doc", "$", doc), True)
same(json.set("doc", ".", 1, nx=True), None)
same(json.get("doc"), doc)
same(json.get("doc", "$..n", "$.on"), {"$..n": [2, 1.5], "$.on": [True]})
same(json.mset([("a", "$", {"n": 1}), ("b", "$", {"n": 2})]), True)
same(json.mget(["a", "none", "b"], "$.n"), [[1], None, [2]])
same(json.merge("a", "$", {"n": None, "m": 3}), True)
same(json.objkeys("a"), ["m"])
same(json.objlen("a", "$"), [1])
same(json.resp("a"), ["{", "m", 3])
same(json.type("doc", "n"), "integer", ["integer"])
same(json.numincrby("doc", "$..n", 1), [3, 2.5])
same(json.nummultby("doc", "n", 2), 6, [6])
same(json.toggle("doc", "on"), False)
same(json.strappend("doc", "!", "$.name"), [10])
same(json.strlen("doc", "name"), 10)
same(json.arrappend("doc", "$.list", 3, {"x": 1}), [4])
same(json.arrinsert("doc", "list", 0, 0), 5)
same(json.arrindex("doc", "$.list", 3), [3])
same(json.arrpop("doc", "list"), {"x": 1})
same(json.arrtrim("doc", "$.list", 1, 2), [2])
same(json.arrlen("doc", "$.list"), [2])
same(json.clear("doc", "$.list"), 1)
same(json.debug("MEMORY", "doc") > 0, True)
same(len(json.debug("HELP")) > 0, True)
same(json.pipeline().set("a", "$.m", 4).get("b", "$.n").execute(), [True, [2]])
same(json.delete("doc", "$..n"), 2)
same(json.forget("doc"), 1)
same({module["name"] for module in client.info("modules")["modules"]}, {"ReJSON", "bf", "search", "timeseries", "vectorset"})

same(bool(bf.reserve("filter", 0.001, 1000, expansion=4)), True)
same(bf.add("filter", "a"), 1)
same(bf.madd("filter", "a", "b"), [0, 1])
same(bf.insert("filter", ["c"], noCreate=True), [1])
same(bf.exists("filter", "a"), 1)
same(bf.card("filter"), 3)
info = bf.info("filter")
same(info["Capacity"] if isinstance(info, dict) else info.capacity, 1000)
position, chunk = bf.scandump("filter", 0)
while position != 0:
    bf.loadchunk("copy", position, chunk)
    position, chunk = bf.scandump("filter", position)
same(bf.mexists("copy", "c", "d"), [1, 0])
