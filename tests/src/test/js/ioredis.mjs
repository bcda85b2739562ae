// ioredis over each data type: node ioredis.mjs PORT
import { deepStrictEqual as same } from "node:assert";
import Redis from "ioredis";

const redis = new Redis({ host: "127.0.0.1", port: Number(process.argv[2]), db: 3 });

same(await redis.multi().set("string", "1").incr("counter").exec(), [[null, "OK"], [null, 1]]);
same((await redis.scanStream().toArray()).flat().sort(), ["counter", "string"]);

same(await redis.hset("hash", { a: "1", b: "2" }), 2);
same(await redis.restore("copy", 0, await redis.dumpBuffer("hash")), "OK");
same(await redis.hgetall("copy"), { a: "1", b: "2" });

same(await redis.rpush("list", "a", "b"), 2);
same(await redis.blpop("none", "list", 0), ["list", "a"]);

const members = Array.from({ length: 1000 }, (_, i) => `m${i}`);
same(await redis.sadd("set", members), members.length);
same(new Set((await redis.sscanStream("set").toArray()).flat()), new Set(members));

same(await redis.zadd("zset", 1.5, "a", "inf", "b"), 2);
same(await redis.zrange("zset", 0, -1, "WITHSCORES"), ["a", "1.5", "b", "inf"]);

await redis.geoadd("geo", 15.087269, 37.502669, "Catania");
same(await redis.geosearch("geo", "FROMLONLAT", 15, 37, "BYRADIUS", 100, "km", "WITHDIST"), [["Catania", "56.4413"]]);

const id = await redis.xadd("stream", "*", "f", "v");
await redis.xgroup("CREATE", "stream", "group", "0");
same(await redis.xreadgroup("GROUP", "group", "one", "STREAMS", "stream", ">"), [["stream", [[id, ["f", "v"]]]]]);
same(await redis.xack("stream", "group", id), 1);

same(await redis.setbit("bits", 7, 1), 0);
same(await redis.bitcount("bits"), 1);
await redis.pfadd("visitors", "a", "b", "a");
same(await redis.pfcount("visitors"), 2);

await redis.quit();
