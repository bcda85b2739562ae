#!/usr/bin/env node
// Other long scripts that applications have, each beside a writer of one of its keys. SHAPES is a regular expression that selects some.
import { connect, expect, fill, measure, scale } from "./support.mjs";

const [client, second, writer] = [connect(), connect(), connect()];
const count = 20_000 * scale;
const selected = new RegExp(process.env.SHAPES ?? "");

async function each(command) {
  for (let from = 0; from < count; from += 1000) {
    await client.pipeline(Array.from({ length: 1000 }, (_, i) => command(from + i + 1))).exec();
  }
}

const strings = () => fill(client, "item:", count);
const hashes = () => each((i) => ["hset", `item:${i}`, "state", i % 2, "owner", `user${i}`]);
const listed = async () => (await client.del("index"), await hashes(), each((i) => ["rpush", "index", i]));
const ranked = async () => (await hashes(), each((i) => ["zadd", "index", i, i]));
const source = (body) => `local n = 0 ${body} return n`;

async function shape(label, prepare, run) {
  if (!selected.test(label)) return;
  const beside = () => writer.incr("changes");
  await measure(`${label} (${count})`, { prepare, run: async () => expect(await run(), count), beside });
  await client.flushall();
}

const script = (label, prepare, body) =>
  shape(label, prepare, () => client.eval(source(`redis.call('INCR', KEYS[2]) ${body}`), 2, "index", "changes", count));

await script(
  "KEYS, then DEL in batches",
  strings,
  `local keys = redis.call('KEYS', 'item:*')
   for i = 1, #keys, 5000 do n = n + redis.call('DEL', unpack(keys, i, math.min(i + 4999, #keys))) end`,
);
await script(
  "SCAN COUNT 1000 and UNLINK of each page",
  strings,
  `local cursor = '0' repeat
     local page = redis.call('SCAN', cursor, 'MATCH', 'item:*', 'COUNT', 1000) cursor = page[1]
     if #page[2] > 0 then n = n + redis.call('UNLINK', unpack(page[2])) end
   until cursor == '0'`,
);
await script(
  "LRANGE, then HGETALL of each",
  listed,
  "for _, id in ipairs(redis.call('LRANGE', KEYS[1], 0, -1)) do n = n + #redis.call('HGETALL', 'item:' .. id) / 4 end",
);
await script(
  "ZRANGE, then HGET and a conditional move of each",
  ranked,
  `for _, id in ipairs(redis.call('ZRANGE', KEYS[1], 0, -1)) do
     if redis.call('HGET', 'item:' .. id, 'state') == '1' then redis.call('DEL', 'item:' .. id) else redis.call('SADD', 'kept', id) end
     n = n + redis.call('ZREM', KEYS[1], id)
   end`,
);
await script(
  "LPOP until the list is empty",
  listed,
  `local id = redis.call('LPOP', KEYS[1])
   while id do n = n + redis.call('DEL', 'item:' .. id) id = redis.call('LPOP', KEYS[1]) end`,
);
await script(
  "RPOPLPUSH until the list is empty",
  listed,
  "while redis.call('RPOPLPUSH', KEYS[1], 'done') do n = n + 1 end redis.call('DEL', 'done')",
);
await script("RENAME of each", strings, "for i = 1, ARGV[1] do redis.call('RENAME', 'item:' .. i, 'old:' .. i) n = n + 1 end");
await script(
  "ZSCAN and ZREM",
  ranked,
  `local cursor = '0' repeat
     local page = redis.call('ZSCAN', KEYS[1], cursor) cursor = page[1]
     for i = 1, #page[2], 2 do n = n + redis.call('ZREM', KEYS[1], page[2][i]) end
   until cursor == '0'`,
);
await script("1,000 Lua iterations for each", async () => {}, "for i = 1, ARGV[1] do local x = 0 for j = 1, 1000 do x = x + j % 7 end n = n + 1 end");

const RAISE = "for i = 1, args[1] do redis.call('INCR', keys[1]) n = n + math.min(1, redis.call('INCR', 'item:' .. i)) end";
await client.function("LOAD", "REPLACE", `#!lua name=shapes\nredis.register_function('raise', function(keys, args) ${source(RAISE)} end)`);
const raise = (by) => by.fcall("raise", 1, "changes", count);
await shape("FCALL with INCR of each", strings, () => raise(client));
await shape("two such calls at once", strings, async () => Math.min(...(await Promise.all([raise(client), raise(second)]))));
await client.function("DELETE", "shapes");
[client, second, writer].forEach((connection) => connection.disconnect());
