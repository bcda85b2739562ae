#!/usr/bin/env node
// Resident memory while 70 MB of strings, hashes and queues are overwritten, deleted and expired. CHURN_SECONDS: how long (300).
import { connect, cpuMillis, print, residentMegabytes, scale } from "./support.mjs";

const seconds = Number(process.env.CHURN_SECONDS ?? 300);
const random = (bound) => Math.floor(Math.random() * bound);
const bytes = Buffer.alloc(4000, "v");
const value = (most) => bytes.subarray(0, 1 + random(most));

function add(pipeline) {
  const kind = random(100);
  const string = `churn:${random(35_000 * scale)}`;
  const queue = `queue:${random(20 * scale)}`;
  if (kind < 55) pipeline.set(string, value(4000));
  else if (kind < 60) pipeline.set(string, value(4000), "EX", 5);
  else if (kind < 65) pipeline.del(string);
  else if (kind < 75) pipeline.get(string);
  else if (kind < 90) pipeline.hset(`hash:${random(100 * scale)}`, random(300), value(400));
  else pipeline.lpush(queue, value(400)).ltrim(queue, 0, 999);
}

const end = performance.now() + 1000 * seconds;
const cpu = cpuMillis();
let commands = 0;
let most = 0;
const sampler = setInterval(() => (most = Math.max(most, residentMegabytes("node"))), 250);
await Promise.all(
  Array.from({ length: 8 }, async () => {
    const client = connect();
    while (performance.now() < end) {
      const pipeline = client.pipeline();
      while (pipeline.length < 100) add(pipeline);
      for (const [error] of await pipeline.exec()) {
        if (error) throw error;
        commands++;
      }
    }
    client.disconnect();
  }),
);
clearInterval(sampler);
print(`churn over ${70 * scale} MB: most resident MB of a node`, most);
print(`churn over ${70 * scale} MB: processor µs of all servers per command`, (1000 * (cpuMillis() - cpu)) / commands);
