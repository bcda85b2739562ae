// BullMQ, Bee-Queue, rate-limiter-flexible and Socket.IO: each does JOBS jobs, and counts how often each was done.
import { setTimeout as sleep } from "node:timers/promises";
import { once } from "node:events";
import { createAdapter } from "@socket.io/redis-adapter";
import BeeQueue from "bee-queue";
import { FlowProducer, Queue, QueueEvents, Worker } from "bullmq";
import Redis from "ioredis";
import { RateLimiterRedis } from "rate-limiter-flexible";
import { Server } from "socket.io";
import { io } from "socket.io-client";

const url = process.env.REDIS_URL;
const jobs = Number(process.env.JOBS);
const redis = new Redis(url);
const done = (app, number) => redis.hincrby(`done:${app}`, number, 1);

// Each of these functions sets up an application, and returns a function that sends it a job.

async function bullmq() {
  const connection = new Redis(url, { maxRetriesPerRequest: null });
  const work = async (job) => {
    if (job.name === "retried" && job.attemptsMade === 0) throw new Error("the first attempt fails");
    if (job.name === "parent" && Object.keys(await job.getChildrenValues()).length !== 2) throw new Error("too early");
    if (job.name !== "child") await done("bullmq", job.data);
    return job.data;
  };
  for (const name of ["jobs", "jobs", "children"]) new Worker(name, work, { connection, concurrency: 4 }).on("error", console.error);
  const events = new QueueEvents("jobs", { connection, lastEventId: "0" });
  events.on("completed", ({ returnvalue }) => done("bullmq-events", returnvalue));
  const queue = new Queue("jobs", { connection });
  const flows = new FlowProducer({ connection });
  const child = { name: "child", queueName: "children", data: 1 };
  const kinds = [
    (data) => queue.add("plain", data, { removeOnComplete: 10 }),
    (data) => queue.add("urgent", data, { priority: 1 }),
    (data) => queue.add("delayed", data, { delay: 300 }),
    (data) => queue.add("retried", data, { attempts: 2, backoff: 100 }),
    (data) => flows.add({ name: "parent", queueName: "jobs", data, children: [child, child] }),
  ];
  return (number) => kinds[number % kinds.length](number);
}

async function beeQueue() {
  const queue = new BeeQueue("bees", { redis: { url }, activateDelayedJobs: true });
  queue.on("error", console.error);
  queue.process(4, (job) => done("bee-queue", job.data.number));
  return (number) => queue.createJob({ number }).delayUntil(Date.now() + (number % 2) * 200).save();
}

async function rateLimiter() {
  const limiter = new RateLimiterRedis({ storeClient: redis, points: 1, duration: 3600 });
  const request = (user) =>
    limiter.consume(user).then(
      () => done("rate-limiter", user),
      (refusal) => refusal instanceof Error && console.error(refusal),
    );
  return (user) => Promise.all([request(user), request(user), request(user)]);
}

async function socketIo() {
  const server = () => new Server({ adapter: createAdapter(redis.duplicate(), redis.duplicate()) }).listen(0);
  const [sending, receiving] = [server(), server()];
  const browser = io(`ws://127.0.0.1:${receiving.httpServer.address().port}`);
  browser.on("job", (number) => done("socket.io", number));
  await once(browser, "connect");
  while ((await sending.of("/").adapter.serverCount()) < 2) await sleep(50);
  return (number) => sending.emit("job", number);
}

await Promise.all(
  [bullmq, beeQueue, rateLimiter, socketIo].map(async (setUp) => {
    const send = await setUp();
    for (let number = 1; number <= jobs; number++) await Promise.all([send(number), sleep(100)]);
  }),
);
