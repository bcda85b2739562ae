#!/usr/bin/env node
// A Bloom filter in Lua: seven SETBITs should cost the same on a small and on a large bitmap.
import { connect, print, scale } from "./support.mjs";

const ADD = "local n = 0 for i = 1, #ARGV do n = n + redis.call('SETBIT', KEYS[1], ARGV[i], 1) end return n";
const CALLERS = 20;
const CALLS = 250;

const client = connect();

async function micros(bytes) {
  const key = `bitmap${bytes}`;
  const offsets = () => Array.from({ length: 7 }, () => Math.floor(Math.random() * 8 * bytes));
  await client.setbit(key, 8 * bytes - 1, 0);
  const began = performance.now();
  const caller = async () => {
    for (let i = 0; i < CALLS; i++) await client.eval(ADD, 1, key, ...offsets());
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
  return ((performance.now() - began) * 1000) / (CALLERS * CALLS);
}

let small = Infinity;
let large = Infinity;
for (let round = 0; round < 3; round++) {
  small = Math.min(small, await micros(1 << 10));
  large = Math.min(large, await micros((12 << 20) * scale));
}
print("seven SETBITs in a script on 1 KB: µs", small);
print(`seven SETBITs in a script on ${12 * scale} MB: µs`, large);
client.disconnect();
