// Jobs a second that BullMQ adds and does, one queue and 16 at a time: node bullmq_speed.mjs PORT QUEUE SECONDS
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";
import Redis from "ioredis";

const [port, name, seconds] = process.argv.slice(2);
const connect = () => new Redis(Number(port), { maxRetriesPerRequest: null });
let done = 0;
for (let i = 0; i < 4; i++) {
  const queue = new Queue(name, { connection: connect(), defaultJobOptions: { removeOnComplete: true } });
  new Worker(name, () => queue.add("job", {}).then(() => void done++), { connection: connect(), concurrency: 4 });
  for (let j = 0; j < 16; j++) await queue.add("job", {});
}
await sleep(1000);
done = 0;
await sleep(1000 * seconds);
console.log(Math.round(done / seconds));
process.exit();
