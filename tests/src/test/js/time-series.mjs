// node-redis with every time series command that it has: node time-series.mjs PORT PROTOCOL
import { deepStrictEqual as same } from "node:assert";
import { createClient } from "redis";

const [port, RESP] = process.argv.slice(2).map(Number);
// The client marks its RESP3 form of TS.INFO as unstable.
const redis = await createClient({ url: `redis://127.0.0.1:${port}`, RESP, unstableResp3: true }).connect();
const { ts } = redis;
const at = (timestamp, value) => ({ timestamp, value });

same(await ts.create("raw", { RETENTION: 1000, LABELS: { room: "a" } }), "OK");
same(await ts.alter("raw", { DUPLICATE_POLICY: "SUM" }), "OK");
same(await ts.create("sums"), "OK");
same(await ts.createRule("raw", "sums", "SUM", 10), "OK");
same(await ts.add("raw", 1, 0.5), 1);
same(await ts.mAdd([{ key: "raw", ...at(1, 1) }, { key: "raw", ...at(2, 2) }]), [1, 2]);
same(await ts.incrBy("raw", 3, { TIMESTAMP: 11 }), 11);
same(await ts.decrBy("raw", 1, { TIMESTAMP: 12 }), 12);
same([await ts.get("sums"), await ts.get("sums", { LATEST: true })], [at(0, 3.5), at(10, 9)]);
same(await ts.range("raw", "-", "+", { AGGREGATION: { type: "MAX", timeBucket: 10 } }), [at(0, 2), at(10, 5)]);
same(await ts.revRange("raw", "-", "+", { COUNT: 1 }), [at(12, 4)]);
same(await ts.queryIndex("room=a"), ["raw"]);
same((await ts.mGet("room=a")).raw.sample, at(12, 4));
same((await ts.mGetWithLabels("room=a")).raw.labels.room, "a");
same((await ts.mGetSelectedLabels("room=a", "none")).raw.labels.none, null);
const by = { label: "room", REDUCE: "MAX" };
for (const name of ["mRange", "mRevRange"]) {
  const first = [at(1, 1.5)];
  same((await ts[name](0, 1, "room=a")).raw, first);
  same((await ts[`${name}WithLabels`](0, 1, "room=a")).raw.samples, first);
  same((await ts[`${name}SelectedLabels`](0, 1, "room", "room=a")).raw.samples, first);
  same((await ts[`${name}GroupBy`](0, 1, "room=a", by))["room=a"].samples, first);
  same((await ts[`${name}WithLabelsGroupBy`](0, 1, "room=a", by))["room=a"].sources, ["raw"]);
  same((await ts[`${name}SelectedLabelsGroupBy`](0, 1, "room", "room=a", by))["room=a"].samples, first);
}
same((await ts.info("sums")).sourceKey, "raw");
same((await ts.infoDebug("raw")).keySelfName, "raw");
same(await ts.del("raw", 0, 5), 2);
same(await ts.deleteRule("raw", "sums"), "OK");
await redis.close();
