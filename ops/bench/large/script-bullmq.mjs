#!/usr/bin/env node
// Emptying a BullMQ queue while a producer adds jobs.
import { address, expect, library, measure, scale } from "./support.mjs";

const { Queue } = library("bullmq");
const jobs = 5000 * scale;
const queue = new Queue("large", { connection: address });
const producer = new Queue("large", { connection: address });

async function prepare() {
  for (let added = 0; added < jobs; added += 500) {
    await queue.addBulk(Array.from({ length: 500 }, (_, i) => ({ name: "job", data: { i } })));
  }
}

async function empty(label, run) {
  await measure(`BullMQ's ${label} of ${jobs} jobs`, { prepare, run, beside: () => producer.add("job", {}) });
  expect((await queue.getWaitingCount()) < jobs / 2, true);
}

await empty("drain()", () => queue.drain());
await empty("clean()", () => queue.clean(0, 0, "wait"));
await empty("obliterate()", () => queue.obliterate({ force: true, count: jobs }));
await Promise.all([queue.close(), producer.close()]);
