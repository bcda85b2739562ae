// node-redis with every vector set command that it has: node vector-sets.mjs PORT PROTOCOL
import { deepStrictEqual as same } from "node:assert";
import { createClient } from "redis";

const [port, RESP] = process.argv.slice(2).map(Number);
const redis = await createClient({ url: `redis://127.0.0.1:${port}`, RESP }).connect();

same(await redis.vAdd("v", [2, 0], "east"), true);
same(await redis.vAdd("v", [0, 1], "north", { SETATTR: { n: 1 } }), true);
same(await redis.vSim("v", "east"), ["east", "north"]);
same({ ...(await redis.vSimWithScores("v", [1, 0], { FILTER: ".n == 1" })) }, { north: 0.5 });
same(await redis.vEmb("v", "east"), [2, 0]);
same((await redis.vEmbRaw("v", "east")).l2Norm, 2);
same(await redis.vLinks("v", "east"), [["north"]]);
same({ ...(await redis.vLinksWithScores("v", "east"))[0] }, { north: 0.5 });
same(await redis.vSetAttr("v", "east", { n: 2 }), true);
same(await redis.vGetAttr("v", "east"), { n: 2 });
same((await redis.vInfo("v"))["quant-type"], "int8");
same(await redis.vRange("v", "(east", "+"), ["north"]);
same(await redis.vDim("v"), 2);
same(await redis.vRem("v", "east"), true);
same(await redis.vCard("v"), 1);
same(await redis.vRandMember("v"), "north");

await redis.close();
