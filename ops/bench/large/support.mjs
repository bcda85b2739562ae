// Shared helpers of the JavaScript cases of large.sh.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

export const library = createRequire(new URL("../../../tests/apps/", import.meta.url));
export const address = { host: "127.0.0.1", port: Number(process.argv[2]) };
export const scale = Number(process.argv[3] ?? 1);

const Redis = library("ioredis");
const pids = (process.env.SERVER_PIDS ?? "").split(" ").filter(Boolean);

export const connect = () => new Redis(address);

export function print(label, figure) {
  console.log(`${label}\t${Number(figure.toPrecision(3))}`);
}

export function expect(actual, expected) {
  if (actual !== expected) throw new Error(`expected ${expected}, got ${actual}`);
}

/** Sets the keys prefix1 to prefixN to 1. */
export async function fill(client, prefix, count) {
  for (let from = 1; from <= count; from += 1000) {
    const length = Math.min(1000, count - from + 1);
    await client.mset(Array.from({ length }, (_, i) => [prefix + (from + i), 1]).flat());
  }
}

/** Processor time of all servers so far, in ms. */
export function cpuMillis() {
  const fields = (pid) => readFileSync(`/proc/${pid}/stat`, "latin1").split(") ")[1].split(" ");
  return pids.map(fields).reduce((sum, each) => sum + 10 * (Number(each[11]) + Number(each[12])), 0);
}

/**
 * Resident memory of the largest server, in MB. If a role is given and some servers have it, only
 * those are considered.
 */
export function residentMegabytes(role) {
  const inRole = pids.filter((pid) => readFileSync(`/proc/${pid}/cmdline`, "latin1").split("\0").includes(role));
  const resident = (pid) => /VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "latin1"))[1] / 1000;
  return Math.max(0, ...(inRole.length > 0 ? inRole : pids).map(resident));
}

let shed = 0;

/** Sends a command again while the router sheds load; measure() reports how often. */
export async function retried(send, pauseMillis = 100) {
  for (;;) {
    try {
      return await send();
    } catch (error) {
      if (!error.message.startsWith("BUSY the cluster is overloaded")) throw error;
      shed++;
      await sleep(pauseMillis);
    }
  }
}

/** Repeats an action until the returned function is called, which gives its longest time in ms. */
function repeat(action) {
  let stopped = false;
  const longest = (async () => {
    let most = 0;
    while (!stopped) {
      const began = performance.now();
      await action();
      most = Math.max(most, performance.now() - began);
      await sleep(5);
    }
    return most;
  })();
  return () => ((stopped = true), longest);
}

/**
 * Prints the figures of the fastest round of run(); the other rounds warm up the JIT compilers.
 * prepare() comes before each round and is not timed. beside() is repeated meanwhile.
 */
export async function measure(label, { prepare = async () => {}, run, beside = async () => {} }) {
  const other = connect();
  let best = { time: Infinity };
  for (let round = 0; round < Number(process.env.ROUNDS ?? (scale > 1 ? 1 : 4)); round++) {
    await prepare();
    const stopBeside = repeat(beside);
    const stopOther = repeat(() => retried(() => other.set("unrelated", 1)));
    const cpu = cpuMillis();
    const began = performance.now();
    await run();
    const figures = { time: performance.now() - began, cpu: cpuMillis() - cpu, resident: residentMegabytes() };
    [figures.wait] = await Promise.all([stopOther(), stopBeside()]);
    if (figures.time < best.time) best = figures;
  }
  other.disconnect();
  print(`${label}: ms`, best.time);
  print(`${label}: processor ms of all servers`, best.cpu);
  print(`${label}: longest SET of another key, ms`, best.wait);
  print(`${label}: resident MB of the largest server`, best.resident);
  if (shed > 0) print(`${label}: commands shed and sent again, in all rounds`, shed);
  shed = 0;
}
