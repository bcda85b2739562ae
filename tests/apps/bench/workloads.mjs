// The workloads. Each `run(trial)` starts its clients, has the trial measure them, and registers their shutdown with `trial.defer`.
// `keys` are fixed keys that the workload uses together: the warm-up gives the cluster time to move them to one group.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createConnection } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import BeeQueue from "bee-queue";
import Bull from "bull";
import { Queue, Worker } from "bullmq";
import Redis from "ioredis";
import { RateLimiterRedis } from "rate-limiter-flexible";
import Redlock from "redlock";

const HERE = fileURLToPath(new URL(".", import.meta.url));
const PYTHON = "/usr/bin/python3";
const VALUE = "x".repeat(64);
const QUEUES = ["high", "default", "low"];
const random = (bound) => Math.floor(Math.random() * bound);
const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

function connect(trial) {
  const client = new Redis(trial.server.url, { maxRetriesPerRequest: null }).on("error", trial.fail);
  trial.defer(() => client.disconnect());
  return client;
}

/** Runs `count` callers, each of which repeats `operation` until the trial ends. */
function callers(trial, count, operation) {
  const loops = times(count, async (caller) => {
    while (trial.running) {
      const start = performance.now();
      await operation(caller).then(() => trial.countTimed(performance.now() - start), trial.fail);
    }
  });
  trial.defer(() => Promise.all(loops));
}

/** Executes a MULTI, and rejects if one of its commands failed. */
async function exec(multi) {
  for (const [error] of await multi.exec()) if (error) throw error;
}

// In the job queues every job adds the next one, so the number of jobs in flight is constant.

async function bullmq(trial) {
  const queue = new Queue("jobs", { connection: connect(trial), defaultJobOptions: { removeOnComplete: true } });
  const add = async () => void (trial.running && (await queue.add("job", { value: VALUE })));
  const worker = new Worker("jobs", add, { connection: connect(trial), concurrency: 100 });
  worker.on("completed", (job) => trial.countTimed(Date.now() - job.timestamp)).on("failed", (_, error) => trial.fail(error)).on("error", trial.fail);
  trial.defer(() => worker.close());
  await Promise.all(times(100, add));
  await trial.measure();
}

async function bull(trial) {
  const queue = new Bull("tasks", trial.server.url, { defaultJobOptions: { removeOnComplete: true } });
  const add = async () => void (trial.running && (await queue.add({ value: VALUE })));
  queue.on("completed", (job) => trial.countTimed(Date.now() - job.timestamp)).on("failed", (_, error) => trial.fail(error)).on("error", trial.fail);
  queue.process(50, add).catch(trial.fail);
  trial.defer(() => queue.close());
  await Promise.all(times(50, add));
  await trial.measure();
}

async function beeQueue(trial) {
  const queue = new BeeQueue("bees", { redis: { url: trial.server.url }, removeOnSuccess: true });
  const add = async () => void (trial.running && (await queue.createJob({ value: VALUE }).save()));
  queue.on("succeeded", (job) => trial.countTimed(Date.now() - job.options.timestamp)).on("failed", (_, error) => trial.fail(error)).on("error", trial.fail);
  queue.process(50, add);
  trial.defer(() => queue.close());
  await Promise.all(times(50, add));
  await trial.measure();
}

/** A worker in another language. It appends one byte to $DONE_FILE for each job. */
function workerProcess(program, ...parameters) {
  return async (trial) => {
    const [done, log] = [`${trial.work}/done`, `${trial.work}/worker.log`];
    writeFileSync(done, "");
    const output = openSync(log, "w");
    const env = { ...process.env, REDIS_URL: trial.server.url, DONE_FILE: done, PYTHONDONTWRITEBYTECODE: "1" };
    // In a process group of its own, so that one signal ends its children too.
    const child = spawn(program, parameters, { cwd: HERE, env, detached: true, stdio: ["ignore", output, output] });
    closeSync(output);
    await once(child, "spawn");
    const exited = once(child, "exit");
    const kill = () => child.exitCode === null && process.kill(-child.pid, "SIGKILL");
    process.once("exit", kill);
    trial.defer(() => {
      process.off("exit", kill);
      kill();
      return exited;
    });
    for (const deadline = Date.now() + 60_000; statSync(done).size === 0; await sleep(50)) {
      if (child.exitCode !== null || Date.now() > deadline) throw new Error(`${program} did no job:\n${readFileSync(log, "utf8")}`);
    }
    await trial.measure(() => statSync(done).size);
    for (const line of readFileSync(log, "utf8").match(/^.*(Error|ERROR|CRITICAL).*$/gm) ?? []) trial.fail(new Error(line));
  };
}

async function redlock(trial) {
  const locks = new Redlock([connect(trial)], { retryCount: 0 }).on("clientError", trial.fail);
  callers(trial, 50, async (caller) => (await locks.lock(`lock:${caller}:${random(1000)}`, 10_000)).unlock());
  await trial.measure();
}

async function rateLimiter(trial) {
  const limiter = new RateLimiterRedis({ storeClient: connect(trial), points: 1e9, duration: 60 });
  callers(trial, 50, () => limiter.consume(`user${random(10_000)}`));
  await trial.measure();
}

async function mixed(trial) {
  const client = connect(trial);
  const key = () => `item:${random(100_000)}`;
  callers(trial, 50, async () => {
    await client.get(key());
    await client.mget(times(10, key));
    await exec(client.multi().set(key(), VALUE).set(key(), VALUE));
  });
  await trial.measure();
}

/** SET on 50 connections. With `waits`, WAITAOF follows it, which gives Redis the durability of Pontoon's writes. */
export async function durableSets(trial, waits) {
  const clients = times(50, () => connect(trial));
  callers(trial, clients.length, (caller) =>
    Promise.all([clients[caller].set(`item:${random(100_000)}`, VALUE), waits && clients[caller].call("WAITAOF", 1, 1, 0)]),
  );
  await trial.measure();
}

const LISTS = QUEUES.map((name) => `list:${name}`);

async function multiBrpop(trial, set = "lists", lists = LISTS) {
  const push = (client, list = lists[random(lists.length)]) => exec(client.multi().sadd(set, list).lpush(list, VALUE));
  const clients = times(50, () => connect(trial));
  await Promise.all(clients.flatMap((client) => [push(client), push(client)]));
  callers(trial, clients.length, async (caller) => {
    if (!(await clients[caller].brpop(...lists, 2))) throw new Error("BRPOP timed out although the lists hold jobs");
    await push(clients[caller]);
  });
  await trial.measure();
}

/**
 * The MULTI and BRPOP workload on keys that the cluster has never seen, measured from second 3 to
 * second 6.
 */
function multiBrpopOnNewKeys(trial) {
  const prefix = `new${random(1e9)}`;
  Object.assign(trial, { seconds: 3, settle: () => sleep(3000) });
  return multiBrpop(trial, `${prefix}:lists`, LISTS.map((list) => `${prefix}:${list}`));
}

const BACKLOGS = times(5, (index) => `backlog:${index}`);

/** 1,000 workers pop from lists that stay full. They use bare sockets: a client library would be the bottleneck. */
function backlog(lists) {
  return async (trial) => {
    const producer = connect(trial);
    const jobs = times(1000, String);
    await Promise.all(lists.flatMap((list) => times(20, () => producer.lpush(list, jobs))));
    const request = `BRPOP ${lists.join(" ")} 2\r\n`;
    let popped = 0;
    const onReply = (socket, reply) => {
      if (reply.startsWith("*2")) {
        trial.count();
        if (++popped % jobs.length === 0) producer.lpush(reply.split("\r\n")[2], jobs).catch(trial.fail);
      } else {
        trial.fail(new Error(`BRPOP returned ${reply.trim()}`));
      }
      if (trial.running) socket.write(request);
    };
    const sockets = [];
    trial.defer(() => sockets.forEach((socket) => socket.destroy()));
    while (sockets.length < 1000) {
      const socket = createConnection({ host: "127.0.0.1", port: trial.server.port, noDelay: true }).setEncoding("latin1");
      sockets.push(socket.on("data", (reply) => onReply(socket, reply)).on("error", trial.fail));
      await once(socket, "connect");
    }
    sockets.forEach((socket) => socket.write(request));
    await trial.measure();
  };
}

/**
 * redis-benchmark takes a number of requests and not a duration, so a short run first estimates how
 * many requests fill the trial.
 */
function redisBenchmark(test, pipeline) {
  const run = async (trial, name, requests, depth) => {
    const options = ["-p", trial.server.port, "-t", name, "-n", requests, "-P", depth, "-c", 50, "-r", 100_000, "-d", VALUE.length, "--csv"];
    const { stdout } = await promisify(execFile)("redis-benchmark", options.map(String));
    const [, rate, , , , , p99] = stdout.trim().split("\n").at(-1).replaceAll('"', "").split(",").map(Number);
    return { operations: requests, seconds: requests / rate, p99 };
  };
  return async (trial) => {
    if (test === "get") await run(trial, "set", Math.ceil(30_000 * Math.min(trial.seconds, 3)), 64);
    const { operations, seconds } = await run(trial, test, 5000 * Math.sqrt(pipeline), pipeline);
    await trial.measureCall(() => run(trial, test, Math.ceil((operations / seconds) * trial.seconds), pipeline));
  };
}

function inGroupOrder(run) {
  return async (trial) => {
    const { control, name } = trial.server;
    if (name === "Pontoon") {
      const [, before] = await control.config("GET", "pipeline-order");
      await control.config("SET", "pipeline-order", "group");
      trial.defer(() => control.config("SET", "pipeline-order", before));
    }
    await run(trial);
  };
}

/** Sends a GET every 10 ms until `until` settles, and returns the p99 of its latency in milliseconds. */
async function lightClient(client, until) {
  const latencies = [];
  let active = true;
  const stop = () => (active = false);
  until.then(stop, stop);
  while (active) {
    const start = performance.now();
    await client.get(`light:${random(1000)}`);
    latencies.push(performance.now() - start);
    await sleep(10);
  }
  return latencies.sort((a, b) => a - b)[Math.floor(latencies.length * 0.99)];
}

async function loadByPipe(trial) {
  const file = `${trial.work}/pipe-${trial.commands}`;
  const set = (key) => `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${VALUE.length}\r\n${VALUE}\r\n`;
  if (!existsSync(file)) writeFileSync(file, times(trial.commands, (index) => set(`bulk:${index}`)).join(""));
  return async () => {
    const input = openSync(file, "r");
    const start = performance.now();
    const child = spawn("redis-cli", ["-p", String(trial.server.port), "--pipe"], { stdio: [input, "ignore", "inherit"] });
    closeSync(input);
    const [status] = await once(child, "exit");
    if (status !== 0) trial.fail(new Error("redis-cli --pipe reported errors"));
    return { operations: trial.commands, seconds: (performance.now() - start) / 1000 };
  };
}

async function pipe(trial) {
  await trial.measureCall(await loadByPipe(trial));
}

async function pipeBeside(trial) {
  const [client, load] = [connect(trial), await loadByPipe(trial)];
  await client.ping();
  const p99Alone = await lightClient(client, sleep(1000 * trial.seconds));
  await trial.measureCall(async () => {
    const loading = load();
    const p99Beside = await lightClient(client, loading);
    return { ...(await loading), p99Alone, p99Beside };
  });
}

const queueOptions = QUEUES.flatMap((name) => ["-q", name]);
const celeryKeys = QUEUES.flatMap((name) => [name, ...[3, 6, 9].map((priority) => `${name}\x06\x16${priority}`)]);

/** The workloads whose geometric mean is reported as the figure for applications. */
export const APPLICATIONS = ["bullmq", "bull", "bee-queue", "multi-brpop", "redlock", "rate-limiter", "mixed"];

export const WORKLOADS = {
  bullmq: { title: "BullMQ, 100 jobs in flight", run: bullmq },
  bull: { title: "Bull, 50 jobs in flight", run: bull },
  "bee-queue": { title: "Bee-Queue, 50 jobs in flight", run: beeQueue, keys: ["waiting", "active", "jobs", "id", "stalling"].map((name) => `bq:bees:${name}`) },
  sidekiq: {
    title: "Sidekiq, 25 threads, three queues",
    run: workerProcess("sidekiq", "-r", "./sidekiq_chain.rb", "-c", "25", ...queueOptions),
    keys: ["queues", ...QUEUES.map((name) => `queue:${name}`)],
  },
  celery: {
    title: "Celery, 4 processes, three queues",
    run: workerProcess(PYTHON, "-m", "celery", "-A", "celery_chain", "worker", "-c", "4", "-Q", QUEUES.join(",")),
    keys: celeryKeys,
  },
  "multi-brpop": { title: "MULTI to push, BRPOP on three lists, 50 connections", run: multiBrpop, keys: ["lists", ...LISTS] },
  "new-lists": { title: "multi-brpop, seconds 3 to 6 on new keys", run: multiBrpopOnNewKeys },
  redlock: { title: "Redlock, lock and unlock, 50 callers on one connection", run: redlock },
  "rate-limiter": { title: "rate-limiter-flexible, 50 callers on one connection", run: rateLimiter },
  mixed: { title: "GET, MGET of ten and MULTI of two as one operation, 50 callers on one connection", run: mixed },
  "brpop-1": { title: "1,000 workers on one full list", run: backlog(BACKLOGS.slice(0, 1)) },
  "brpop-5": { title: "1,000 workers on five full lists", run: backlog(BACKLOGS) },
  set: { title: "SET -P 1, 50 connections", run: redisBenchmark("set", 1) },
  get: { title: "GET -P 1, 50 connections", run: redisBenchmark("get", 1) },
  "set-16": { title: "SET -P 16, 50 connections", run: redisBenchmark("set", 16) },
  "set-16-group": { title: "SET -P 16 with pipeline-order group", run: inGroupOrder(redisBenchmark("set", 16)) },
  "get-16": { title: "GET -P 16, 50 connections", run: redisBenchmark("get", 16) },
  pipe: { title: "SETs by redis-cli --pipe", run: pipe },
  "pipe-beside": { title: "SETs by redis-cli --pipe beside a client that sends a GET every 10 ms", run: pipeBeside },
};
