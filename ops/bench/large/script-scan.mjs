#!/usr/bin/env node
// Deleting by pattern in Lua.
import { connect, expect, fill, measure, scale } from "./support.mjs";

const SCAN = `local cursor, n = '0', 0
repeat
  local page = redis.call('SCAN', cursor, 'MATCH', ARGV[1])
  cursor = page[1]
  for _, key in ipairs(page[2]) do n = n + redis.call('DEL', key) end
until cursor == '0'
return n`;
const KEYS = "local n = 0 for _, key in ipairs(redis.call('KEYS', ARGV[1])) do n = n + redis.call('DEL', key) end return n";

const client = connect();
const keys = 100_000 * scale;
const wipe = (label, script, matches) =>
  measure(`${label} and DEL of ${matches} among ${keys} keys`, {
    prepare: () => fill(client, "cache:", matches),
    run: async () => expect(await client.eval(script, 0, "cache:*"), matches),
  });

await wipe("SCAN", SCAN, keys);
await fill(client, "other:", keys);
await wipe("SCAN", SCAN, 100 * scale);
await wipe("KEYS", KEYS, 100 * scale);
client.disconnect();
