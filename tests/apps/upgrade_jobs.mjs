// Adds and works BullMQ jobs until SIGTERM, and then checks that each acknowledged job ran exactly once.
//   node upgrade_jobs.mjs HOST:PORT…
// A connection goes to the first of these routers that accepts it, as it would behind a load balancer.
import { once } from "node:events";
import net from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";

const routers = process.argv.slice(2).map((address) => new URL(`redis://${address}`));

async function forward(client) {
  client.on("error", () => {});
  for (const { hostname, port } of routers) {
    const router = net.connect({ host: hostname, port, noDelay: true });
    try {
      await once(router, "connect");
    } catch {
      continue;
    }
    router.on("error", () => client.end());
    client.pipe(router).pipe(client);
    return;
  }
  client.destroy();
}

const balancer = net.createServer({ noDelay: true }, forward).listen(0, "127.0.0.1");
await once(balancer, "listening");
const connection = { host: "127.0.0.1", port: balancer.address().port };

const errors = [];
const report = (error) => {
  errors.push(error);
  console.error(new Date(), error);
};
const runs = new Map();
const acknowledged = [];
const queues = ["mail", "video", "billing"].map((name) => {
  const work = async (job) => void runs.set(job.data, (runs.get(job.data) ?? 0) + 1);
  new Worker(name, work, { connection, concurrency: 4, removeOnComplete: { count: 100 } })
    .on("error", report)
    .on("failed", (_, error) => report(error));
  return new Queue(name, { connection }).on("error", report);
});

let isStopping = false;
process.on("SIGTERM", () => (isStopping = true));
await Promise.all(
  queues.map(async (queue) => {
    for (let number = 1; !isStopping; number++) {
      const name = `${queue.name}:${number}`;
      await queue.add("job", name).then(() => acknowledged.push(name), report);
      if (acknowledged.length === 100) console.log("working");
      await sleep(40);
    }
  }),
);

const missing = () => acknowledged.filter((name) => !runs.has(name)).length;
const pending = async () => (await Promise.all(queues.map((queue) => queue.getJobCountByTypes("waiting", "active")))).some(Boolean);
// BullMQ finds a stalled job, which it would run again, within a minute.
for (let second = 0; second < 90 && (missing() > 0 || (await pending())); second++) await sleep(1000);
const repeated = runs.values().filter((count) => count > 1).toArray().length;
console.log(`${acknowledged.length} jobs: ${missing()} lost, ${repeated} run more than once, ${errors.length} errors`);
process.exit(missing() + repeated + errors.length === 0 ? 0 : 1);
