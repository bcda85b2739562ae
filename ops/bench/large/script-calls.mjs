#!/usr/bin/env node
// Scripts of 100,000 calls, while another client writes their first key.
import { connect, expect, fill, measure, scale } from "./support.mjs";

const client = connect();
const writer = connect();
const calls = 100_000 * scale;
const script = (label, body, ...keys) =>
  measure(`${calls} calls ${label}`, {
    run: async () => expect(await client.eval(`local n = 0 ${body} return n`, keys.length, ...keys, calls), calls),
    beside: () => writer.incr(keys[0]),
  });

await script(
  "on one key",
  "for i = 1, ARGV[1] / 2 do redis.call('SET', KEYS[1], (redis.call('GET', KEYS[1]) or 0) + 1) n = n + 2 end",
  "counter",
);
await script(
  "on eight keys",
  "for i = 1, ARGV[1] do if redis.call('INCR', KEYS[i % 8 + 1]) > 0 then n = n + 1 end end",
  ..."abcdefgh",
);
await script("that each write another key", "for i = 1, ARGV[1] do redis.call('SET', 'k' .. i, 1) n = n + 1 end", "k1");
await fill(client, "k", calls);
await script("that each read another key", "for i = 1, ARGV[1] do n = n + math.min(1, redis.call('GET', 'k' .. i)) end", "k1");
client.disconnect();
writer.disconnect();
