// For FullVolumesTest. "fill" adds jobs until they have been refused for five seconds; "work" does them.
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";
import Redis from "ioredis";

const report = (error) => console.log(`error: ${error.message}`);
const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null }).on("error", report);

async function fill() {
  const queue = new Queue("backlog", { connection, defaultJobOptions: { removeOnComplete: true } });
  let number = 0;
  let addedAt = Date.now();
  let refusal;
  const produce = async () => {
    while (!refusal || Date.now() - addedAt < 5_000) {
      const name = `${process.env.ROUND}-${number++}`;
      try {
        await queue.add(name, randomBytes(6_000).toString("base64"));
        console.log(`job ${name}`);
        addedAt = Date.now();
        refusal = undefined;
      } catch (error) {
        refusal = error.message;
        await sleep(200);
      }
    }
  };
  await Promise.all(Array.from({ length: 8 }, produce));
  console.log(`refused: ${refusal}`);
  await queue.close();
  connection.disconnect();
}

function work() {
  const run = async (job) => console.log(job.data.length === 8_000 ? `job ${job.name}` : `damaged: ${job.name}`);
  const worker = new Worker("backlog", run, { connection, concurrency: 16 }).on("error", report);
  process.on("SIGTERM", () => worker.close().then(() => connection.disconnect()));
}

await (process.argv[2] === "fill" ? fill() : work());
