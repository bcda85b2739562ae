#!/usr/bin/env node
// Large replies in pipelines and to many blocked readers, and many subscriptions: all arrive, without an error.
import { setTimeout as sleep } from "node:timers/promises";
import { connect, expect, measure, scale } from "./support.mjs";

const MB = 1_000_000;
const COUNT = 300 * scale;
const client = connect();
const value = Buffer.alloc(MB, "v");

/** Sends COUNT rounds of commands in one pipeline; each round must return the value once. */
async function pipelined(add) {
  const pipeline = client.pipeline();
  for (let i = 0; i < 2000; i++) pipeline.get("missing"); // the router then expects short replies
  for (let i = 0; i < COUNT; i++) add(pipeline, i);
  const replies = await pipeline.exec();
  for (const [error] of replies) if (error) throw error;
  expect(replies.filter(([, reply]) => reply?.length === MB).length, COUNT);
}

for (let i = 0; i < 10; i++) await client.set(`large:${i}`, value);
await measure(`${COUNT} GETs of 1 MB in a pipeline`, {
  run: () => pipelined((pipeline, i) => pipeline.getBuffer(`large:${i % 10}`)),
});
await measure(`${COUNT} GETs of 1 MB among SETs`, {
  run: () => pipelined((pipeline, i) => pipeline.set(`small:${i}`, i).getBuffer(`large:${i % 10}`)),
});
await measure(`${COUNT} script replies of 1 MB`, {
  run: () => pipelined((pipeline, i) => pipeline.evalBuffer("redis.call('expire', KEYS[1], 1000) return redis.call('get', KEYS[1])", 1, `large:${i % 10}`)),
});
await measure(`${COUNT} LPOPs of 1 MB`, {
  prepare: async () => {
    for (let i = 0; i < COUNT; i++) await client.rpush(`list:${i % 2}`, value);
  },
  run: () => pipelined((pipeline, i) => pipeline.lpopBuffer(`list:${i % 2}`)),
});

const readers = Array.from({ length: 1000 * scale }, connect);
let reads;
await measure(`an entry of 250 KB to ${readers.length} blocked readers`, {
  prepare: async () => {
    const last = await client.xadd("stream", "*", "field", "small");
    await Promise.all(readers.map((reader) => reader.ping()));
    reads = Promise.all(readers.map(async (reader) => (await reader.xreadBuffer("BLOCK", 0, "STREAMS", "stream", last))[0][1][0][1][1].length));
    await sleep(1000);
  },
  run: async () => {
    await client.xadd("stream", "*", "field", value.subarray(0, MB / 4));
    for (const length of await reads) expect(length, MB / 4);
  },
});
readers.forEach((reader) => reader.disconnect());

const channels = 500_000 * scale;
const channel = (i) => `celery-task-meta-${String(i).padStart(36, "0")}`;
let subscriber;
await measure(`subscribing to ${channels} channels`, {
  prepare: async () => {
    subscriber?.disconnect();
    while ((await client.publish(channel(channels - 1), "")) > 0) await sleep(100);
    subscriber = connect();
  },
  run: async () => {
    for (let from = 0; from < channels; from += 1000) await subscriber.subscribe(Array.from({ length: 1000 }, (_, i) => channel(from + i)));
    expect(await client.publish(channel(channels - 1), "done"), 1);
  },
});
subscriber.disconnect();
client.disconnect();
