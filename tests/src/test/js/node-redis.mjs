// node-redis over each data type: node node-redis.mjs PORT PROTOCOL
import { deepStrictEqual as same } from "node:assert";
import { createClient } from "redis";

const [port, RESP] = process.argv.slice(2).map(Number);
// Without unstableResp3, the client refuses XREADGROUP in RESP3.
const redis = await createClient({ url: `redis://127.0.0.1:${port}/3`, RESP, unstableResp3: true }).connect();

same(await redis.multi().set("string", "1").incr("counter").exec(), ["OK", 1]);
same(await redis.mGet(["string", "none"]), ["1", null]);

same(await redis.hSet("hash", { a: "1", b: "2" }), 2);
same({ ...(await redis.hGetAll("hash")) }, { a: "1", b: "2" });

same(await redis.rPush("list", ["a", "b"]), 2);
same(await redis.blPop(["none", "list"], 0), { key: "list", element: "a" });

const members = Array.from({ length: 1000 }, (_, i) => `m${i}`);
same(await redis.sAdd("set", members), members.length);
const scanned = [];
for await (const page of redis.sScanIterator("set")) scanned.push(...page);
same(new Set(scanned), new Set(members));

const scored = [{ value: "a", score: 1.5 }, { value: "b", score: 2e10 }];
same(await redis.zAdd("zset", scored), 2);
same(await redis.zRangeWithScores("zset", 0, -1), scored);
same(await redis.zPopMin("zset"), scored[0]);

await redis.geoAdd("geo", { longitude: 15.087269, latitude: 37.502669, member: "Catania" });
same(await redis.geoSearch("geo", { longitude: 15, latitude: 37 }, { radius: 100, unit: "km" }), ["Catania"]);

const id = await redis.xAdd("stream", "*", { f: "v" });
await redis.xGroupCreate("stream", "group", "0");
await redis.xReadGroup("group", "one", { key: "stream", id: ">" });
same({ ...(await redis.xAutoClaim("stream", "group", "two", 0, "0")).messages[0].message }, { f: "v" });
same((await redis.xInfoStream("stream"))["last-generated-id"], id);
same(await redis.xAck("stream", "group", id), 1);

same(await redis.setBit("bits", 7, 1), 0);
same(await redis.bitCount("bits"), 1);
await redis.pfAdd("visitors", ["a", "b", "a"]);
same(await redis.pfCount("visitors"), 2);

await redis.close();
