// node-redis with every sketch command that it has: node sketches.mjs PORT PROTOCOL
import { deepStrictEqual as same } from "node:assert";
import { createClient } from "redis";

const [port, RESP] = process.argv.slice(2).map(Number);
const redis = await createClient({ url: `redis://127.0.0.1:${port}`, RESP }).connect();
const { cf, cms, topK, tDigest } = redis;

same(await cf.reserve("f", 100, { BUCKETSIZE: 4 }), "OK");
same(await cf.add("f", "x"), true);
same(await cf.addNX("f", "x"), false);
same(await cf.insert("f", ["x"], { NOCREATE: true }), [true]);
same((await cf.insertNX("f", ["x", "y"])).map(Number), [0, 1]);
same(await cf.del("f", "y"), true);
same(await cf.exists("f", "y"), false);
same((await cf.info("f"))["Bucket size"], 4);
const binary = redis.withTypeMapping({ ["$".charCodeAt(0)]: Buffer }).cf;
for (let part = await binary.scanDump("f", 0); part.iterator !== 0; part = await binary.scanDump("f", part.iterator)) {
  same(await cf.loadChunk("copy", part.iterator, part.chunk), "OK");
}
same(await cf.count("copy", "x"), 2);

same(await cms.initByDim("c", 2000, 7), "OK");
same(await cms.initByProb("sum", 0.001, 0.01), "OK");
same(await cms.incrBy("c", { item: "x", incrementBy: 2 }), [2]);
same(await cms.merge("sum", [{ name: "c", weight: 3 }]), "OK");
same(await cms.query("sum", ["x", "y"]), [6, 0]);
same((await cms.info("sum")).count, 6);

same(await topK.reserve("t", 1, { width: 100, depth: 3, decay: 0.9 }), "OK");
same(await topK.add("t", "x"), [null]);
same(await topK.incrBy("t", { item: "y", incrementBy: 5 }), ["x"]);
same(await topK.query("t", ["x", "y"]), [false, true]);
same(await topK.count("t", "y"), [5]);
same(await topK.list("t"), ["y"]);
same(await topK.listWithCount("t"), [{ item: "y", count: 5 }]);
same((await topK.info("t")).decay, 0.9);

same(await tDigest.create("d", { COMPRESSION: 200 }), "OK");
same(await tDigest.add("d", [0, 1, 2, 3, 4]), "OK");
same(await tDigest.merge("all", ["d"], { OVERRIDE: true }), "OK");
same(await tDigest.max("all"), 4);
same(await tDigest.quantile("all", [0.5]), [2]);
same(await tDigest.cdf("all", [2]), [0.5]);
same(await tDigest.rank("all", [1]), [1]);
same(await tDigest.revRank("all", [1]), [3]);
same(await tDigest.byRank("all", [1, 5]), [1, Infinity]);
same(await tDigest.byRevRank("all", [1]), [3]);
same(await tDigest.trimmedMean("all", 0.2, 0.8), 2);
same((await tDigest.info("all")).Compression, 200);
same(await tDigest.reset("all"), "OK");
same(await tDigest.min("all"), NaN);

await redis.close();
