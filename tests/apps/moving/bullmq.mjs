// A BullMQ worker for MirrorEndToEndTest. With GROW, each job adds two more, so the queue is never empty.
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";
import Redis from "ioredis";

const grows = process.env.GROW === "yes";
const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
const queue = new Queue("jobs", { connection });
const add = async (options) => queue.add("count", await connection.incr("sent:bullmq"), options);

const work = async (job) => {
  if (grows) await Promise.all([add({}), add({ delay: 300 }), sleep(300)]);
  await connection.hincrby("done:bullmq", job.data, 1);
};
const worker = new Worker("jobs", work, { connection }).on("error", console.error);
process.on("SIGTERM", () => worker.close().then(() => process.exit(0)));
if (grows) await add({});
