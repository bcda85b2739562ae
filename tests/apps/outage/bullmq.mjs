// Adds a job, and waits for its worker and its event. The three objects are created once.
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, QueueEvents, Worker } from "bullmq";
import Redis from "ioredis";

const name = process.env.NAME;
const report = (error) => console.log(`failed: ${error.message}`);

console.log("connecting");
const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null }).on("error", report);
const queue = new Queue(name, { connection }).on("error", report);
const events = new QueueEvents(name, { connection }).on("error", report);
new Worker(name, async (job) => job.data + 1, { connection }).on("error", report);

for (let number = 0; ; number++) {
  try {
    const job = await queue.add("increment", number);
    const result = await job.waitUntilFinished(events, 10_000);
    console.log(result === number + 1 ? "ok" : `failed: the result of ${number} is ${result}`);
  } catch (error) {
    report(error);
  }
  await sleep(200);
}
