// node-redis with every JSON and Bloom filter command that it has: node modules.mjs PORT PROTOCOL
import { deepStrictEqual as same, ok, rejects } from "node:assert";
import { createClient } from "redis";

const [port, RESP] = process.argv.slice(2).map(Number);
const redis = await createClient({ url: `redis://127.0.0.1:${port}`, RESP }).connect();
const { json, bf } = redis;

const doc = { name: "Zoë 😀", n: 2, on: true, list: [1, 2], nested: { n: 1.5 } };
same(await json.set("doc", "$", doc), "OK");
same(await json.set("doc", "$", 1, { NX: true }), null);
same(await json.get("doc"), doc);
same(await json.get("doc", { path: ["$..n", "$.on"] }), { "$..n": [2, 1.5], "$.on": [true] });
same(await json.mSet([{ key: "a", path: "$", value: { n: 1 } }, { key: "b", path: "$", value: { n: 2 } }]), "OK");
same(await json.mGet(["a", "none", "b"], "$.n"), [[1], null, [2]]);
same(await json.merge("a", "$", { n: null, m: 3 }), "OK");
same(await json.objKeys("a"), ["m"]);
same(await json.objLen("a", { path: "$" }), [1]);
same(await json.type("doc", { path: "$.n" }), ["integer"]);
same(await json.type("none"), null);
same(await json.numIncrBy("doc", "$..n", 1), [3, 2.5]);
same(await json.numMultBy("doc", "$..n", 2), [6, 5]);
same(await json.toggle("doc", "$.on"), [0]);
same(await json.strAppend("doc", "!", { path: "$.name" }), [10]);
same(await json.strLen("doc", { path: ".name" }), 10);
same(await json.arrAppend("doc", "$.list", 3, { x: 1 }), [4]);
same(await json.arrInsert("doc", "$.list", 0, 0), [5]);
same(await json.arrIndex("doc", "$.list", 3), [3]);
same(await json.arrPop("doc", { path: "$.list" }), [{ x: 1 }]);
same(await json.arrTrim("doc", "$.list", 1, 2), [2]);
same(await json.arrLen("doc", { path: "$.list" }), [2]);
same(await json.clear("doc", { path: "$.list" }), 1);
ok((await json.debugMemory("doc")) > 0);
same(await json.del("doc", { path: "$..n" }), 2);
same(await json.forget("doc"), 1);
await rejects(json.set("doc", "$.a", 1), /new objects must be created at the root/);

same(await bf.reserve("filter", 0.001, 1000, { EXPANSION: 4 }), "OK");
same(await bf.add("filter", "a"), true);
same(await bf.mAdd("filter", ["a", "b"]), [false, true]);
same(await bf.insert("filter", ["c"], { NOCREATE: true }), [true]);
same(await bf.exists("filter", "a"), true);
same(await bf.card("filter"), 3);
same((await bf.info("filter")).Capacity, 1000);
const binary = redis.withTypeMapping({ ["$".charCodeAt(0)]: Buffer }).bf;
for (let part = await binary.scanDump("filter", 0); part.iterator !== 0; part = await binary.scanDump("filter", part.iterator)) {
  same(await bf.loadChunk("copy", part.iterator, part.chunk), "OK");
}
same(await bf.mExists("copy", ["c", "d"]), [true, false]);

await redis.close();
