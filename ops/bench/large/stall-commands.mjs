#!/usr/bin/env node
// How long another client waits behind SWAPDB, behind COPY of a large value, and behind a flood of slow commands.
import { connect, expect, fill, measure, retried, scale } from "./support.mjs";

const client = connect();
const COUNT = 1_000_000 * scale;

async function addMembers(key, count) {
  for (let from = 0; from < count; from += 5000) {
    await client.zadd(key, Array.from({ length: 5000 }, (_, i) => [from + i, `member:${from + i}`]).flat());
  }
}

await fill(client, "key:", COUNT);
await measure(`SWAPDB of ${COUNT} keys`, { run: async () => expect(await client.swapdb(0, 1), "OK") });
await client.flushall();

await addMembers("{z}large", COUNT);
await measure(`COPY of a sorted set of ${COUNT} members`, {
  prepare: () => client.unlink("{z}copy"),
  run: async () => expect(await client.copy("{z}large", "{z}copy"), 1),
});
await client.flushall();

await addMembers("{z}small", 5000);
const flood = Array.from({ length: 2500 * scale }, connect);
await Promise.all(flood.map((each) => each.ping()));
const SLOW = {
  writes: (each) => each.zunionstore("{z}union", 2, "{z}small", "{z}small"),
  reads: (each) => each.zintercard(2, "{z}small", "{z}small"),
  scripts: (each) => each.eval("for i = 1, 200000 do end redis.call('incr', KEYS[1]) return 5000", 1, "{z}count"),
};
for (const [kind, send] of Object.entries(SLOW)) {
  await measure(`slow ${kind} from ${flood.length} clients at once`, {
    run: async () => (await Promise.all(flood.map((each) => retried(() => send(each), 1000)))).forEach((reply) => expect(reply, 5000)),
  });
}
flood.forEach((each) => each.disconnect());
client.disconnect();
