"""redis-py with every sketch command that it has: python sketches.py PORT PROTOCOL"""

import sys
import warnings

import redis

warnings.simplefilter("ignore", DeprecationWarning)
client = redis.Redis(port=int(sys.argv[1]), protocol=int(sys.argv[2]))
cf, cms, topk, td = client.cf(), client.cms(), client.topk(), client.tdigest()


def same(actual, *accepted):
    assert actual in accepted, f"{actual!r} is not {accepted[0]!r}"


def field(info, name, attribute):
    return info[name] if isinstance(info, dict) else getattr(info, attribute)


cf.create("f", 100, bucket_size=4)
same(cf.add("f", "x"), 1)
same(cf.addnx("f", "x"), 0)
same(cf.insert("f", ["x"], nocreate=True), [1])
same(cf.insertnx("f", ["x", "y"]), [0, 1])
same(cf.count("f", "x"), 2)
same(cf.delete("f", "y"), 1)
same(cf.exists("f", "y"), 0)
same(field(cf.info("f"), b"Bucket size", "bucketSize"), 4)
position, chunk = cf.scandump("f", 0)
while position != 0:
    cf.loadchunk("copy", position, chunk)
    position, chunk = cf.scandump("f", position)
same(cf.mexists("copy", "x", "y"), [1, 0])

cms.initbydim("c", 2000, 7)
cms.initbyprob("sum", 0.001, 0.01)
same(cms.incrby("c", ["x"], [2]), [2])
cms.merge("sum", 1, ["c"], [3])
same(cms.query("sum", "x", "y"), [6, 0])
same(field(cms.info("sum"), b"count", "count"), 6)

topk.reserve("t", 1, 100, 3, 0.9)
same(topk.add("t", "x"), [None])
same(topk.incrby("t", ["y"], [5]), ["x"], [b"x"])
same(topk.query("t", "x", "y"), [0, 1])
same(topk.count("t", "y"), [5])
same(topk.list("t", withcount=True), ["y", 5], [b"y", 5])
same(field(topk.info("t"), b"k", "k"), 1)

td.create("d", 200)
td.add("d", [0, 1, 2, 3, 4])
td.merge("all", 1, "d", override=True)
same((td.min("all"), td.max("all")), (0, 4))
same(td.quantile("all", 0.5), [2])
same(td.cdf("all", 2), [0.5])
same(td.rank("all", 1) + td.revrank("all", 1), [1, 3])
same(td.byrank("all", 1) + td.byrevrank("all", 1), [1, 3])
same(td.trimmed_mean("all", 0.2, 0.8), 2)
same(field(td.info("all"), b"Compression", "compression"), 200)
td.reset("all")
same(td.rank("all", 1), [-2])
