// The BullMQ client of `ops/bench/run tiering`: node backlog.mjs add|drain PORT JOBS BYTES QUEUE…
// `add` sends JOBS jobs of BYTES to each queue, until the first error. `drain` executes them, and checks that each arrives once and intact.
// Both print lines of name=value: jobs, seconds, and faults, which is empty if all went well.
import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";
import Redis from "ioredis";

const NOISE_BYTES = 1 << 20;
const BULK_BYTES = 256 << 10;
const BULK_JOBS_MAX = 200;
const SENDERS = 6;
const JOBS_IN_FLIGHT = 60;
const STUCK_MILLIS = 120_000;

const [verb, port, ...rest] = process.argv.slice(2);
const [jobs, bytes] = rest.slice(0, 2).map(Number);
const names = rest.slice(2);

const noise = createHash("shake256", { outputLength: NOISE_BYTES + bytes }).digest("base64");
const textOf = (number) => noise.substr((number * 7919) % NOISE_BYTES, bytes);

const faults = new Map();
const fault = (text, count = 1) => count > 0 && faults.set(text, (faults.get(text) ?? 0) + count);
const failed = (error) => fault(error.message.split("\n")[0].slice(0, 80));
const connect = () => new Redis(Number(port), "127.0.0.1", { maxRetriesPerRequest: null }).on("error", failed);
const queues = names.map((name) => new Queue(name, { connection: connect(), defaultJobOptions: { removeOnComplete: true } }));

async function add() {
  const perBulk = Math.min(BULK_JOBS_MAX, Math.ceil(BULK_BYTES / bytes));
  const began = performance.now();
  let bulks = 0;
  let added = 0;
  const send = async () => {
    while (faults.size === 0) {
      const queue = queues[bulks % queues.length];
      const first = Math.floor(bulks++ / queues.length) * perBulk;
      if (first >= jobs) return;
      const numbers = Array.from({ length: Math.min(perBulk, jobs - first) }, (_, index) => first + index);
      await queue.addBulk(numbers.map((number) => ({ name: "job", data: { number, text: textOf(number) } }))).then(() => (added += numbers.length), failed);
    }
  };
  await Promise.all(Array.from({ length: SENDERS }, send));
  return { jobs: added, seconds: (performance.now() - began) / 1000 };
}

/** Also returns the longest time in which an unfinished queue completed no job. */
async function drain() {
  const began = performance.now();
  let latest = began;
  let completed = 0;
  let pause = 0;
  const executions = names.map(() => new Uint32Array(jobs));
  const workers = names.map((name, index) => {
    let previous;
    const execute = async ({ data }) => {
      executions[index][data.number]++;
      if (data.text !== textOf(data.number)) fault("damaged jobs");
    };
    const onCompleted = () => {
      completed++;
      latest = performance.now();
      pause = Math.max(pause, latest - (previous ?? latest));
      previous = latest;
    };
    const options = { connection: connect(), concurrency: Math.ceil(JOBS_IN_FLIGHT / names.length) };
    return new Worker(name, execute, options).on("completed", onCompleted).on("error", failed);
  });
  while (completed < jobs * names.length && performance.now() - latest < STUCK_MILLIS) await sleep(20);
  if (completed >= jobs * names.length) {
    for (const queue of queues) fault("jobs left in a queue", Object.values(await queue.getJobCounts()).reduce((sum, count) => sum + count));
    await Promise.all(workers.map((worker) => worker.close()));
  } else {
    fault("jobs not completed", jobs * names.length - completed);
  }
  for (const counts of executions) {
    fault("jobs never executed", counts.filter((count) => count === 0).length);
    fault("jobs executed twice", counts.filter((count) => count > 1).length);
  }
  return { jobs: completed, seconds: (latest - began) / 1000, pause: pause / 1000 };
}

await Promise.all(queues.map((queue) => queue.waitUntilReady()));
const result = await { add, drain }[verb]();
result.faults = [...faults].map(([text, count]) => `${text} (${count})`).join("; ");
const lines = Object.entries(result).map(([name, value]) => `${name}=${value}\n`);
process.stdout.write(lines.join(""), () => process.exit(0));
