// The driver of ops/bench/apps.sh, which starts the servers and documents the options. Results go to stdout, progress to stderr.
import { execFile } from "node:child_process";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs, promisify } from "node:util";
import { Cluster, RedisServer } from "./servers.mjs";
import { median, withRange } from "./statistics.mjs";
import { Trial } from "./trial.mjs";
import { APPLICATIONS, WORKLOADS } from "./workloads.mjs";

const COLD_SECONDS = 15;
const WARM_UP_SLICE_SECONDS = 3;
const COLOCATION_SECONDS = 20;
const SPLIT_SECONDS_MAX = 180;
/** The JIT compilers count as idle when they use less than this share of the cluster's CPU time. */
const RESTING_SHARE = 0.05;

const text = (fallback) => ({ type: "string", default: fallback });
const flag = { type: "boolean" };
const list = { type: "string", multiple: true, default: [] };
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...{ list: flag, check: flag, cold: flag, split: flag },
    ...{ "rolling-restart": text(), single: text(), "single-port": text(), "replicated-port": text(), "replicated-pids": text() },
    ...{ beside: list, "beside-port": list },
    ...{ work: text(), cluster: text(), port: text(), "redis-port": text(), "redis-pid": text() },
    ...{ seconds: text("3"), rounds: text("1"), "warm-up": text("120"), commands: text("1000000") },
  },
});

function quit(message) {
  console.error(message);
  process.exit(2);
}

function number(name, least) {
  if (!(Number(options[name]) >= least)) quit(`--${name} must be a number of at least ${least}`);
  return Number(options[name]);
}

const [seconds, rounds, warmUpSeconds, commands] = [number("seconds", 0.1), number("rounds", 1), number("warm-up", 0), number("commands", 1)];
const names = new Set(positionals.length > 0 ? positionals : Object.keys(WORKLOADS));
for (const name of names) if (!Object.hasOwn(WORKLOADS, name)) quit(`unknown workload ${name}; see --list`);
if (options.list) for (const [name, { title }] of Object.entries(WORKLOADS)) console.log(name.padEnd(14) + title);
if (options.list || options.check) process.exit();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));

const pontoon = new Cluster(Number(options.port), options.cluster);
const redis = new RedisServer(Number(options["redis-port"]), Number(options["redis-pid"]));
const besides = options.beside.map((dir, index) => new Cluster(Number(options["beside-port"][index]), dir));
const besideNames = options.beside.map((dir) => basename(dir));
const single = options.single && new Cluster(Number(options["single-port"]), options.single);
const replicated = options["replicated-port"] && new RedisServer(Number(options["replicated-port"]), ...options["replicated-pids"].split(" ").map(Number));
if (/^db\d+:/m.test(await pontoon.control.info("keyspace"))) quit(`the cluster holds keys; empty it: redis-cli -p ${pontoon.port} FLUSHALL`);

const notes = [];
const compilerShare = (result) => result.compilerCpu / Math.max(result.cpu, 1);
const percent = (share) => `${Math.round(100 * share)} %`;

/**
 * Runs a workload once. If it fails, it is reported and removed from the list of workloads, and the
 * result is undefined.
 */
async function run(name, server, overrides) {
  const settle = () => sleep(Math.min(700, 1000 * seconds));
  try {
    return await new Trial({ server, work: options.work, seconds, commands, settle, ...overrides }).run(WORKLOADS[name]);
  } catch (error) {
    notes.push(`${name} failed on ${server.name}: ${error.message}`);
    console.error(notes.at(-1));
    names.delete(name);
    process.exitCode = 1;
  }
}

/**
 * Runs the workloads in turn. A workload is repeated if the JIT compilers were still busy while it
 * ran. The whole warm-up ends after `limitSeconds`.
 */
async function warmUp(server, limitSeconds) {
  const deadline = Date.now() + 1000 * limitSeconds;
  const slice = { seconds: Math.min(WARM_UP_SLICE_SECONDS, warmUpSeconds), commands: Math.min(commands, 100_000), settle: async () => {} };
  const busy = [...names];
  while (busy.length > 0 && Date.now() < deadline) {
    const name = busy.shift();
    const result = await run(name, server, slice);
    if (!result) continue;
    console.error(`warm-up: ${name}, ${Math.round(result.rate)} ops/s, compilers ${percent(compilerShare(result))}`);
    if (compilerShare(result) >= RESTING_SHARE) busy.push(name);
  }
  if (busy.length > 0 && warmUpSeconds > 0) notes.push(`The warm-up ended before the compilers rested for: ${busy.join(", ")}.`);
}

/** Keeps the load running until one group holds the workload's fixed keys, or a timeout expires. */
async function awaitColocation(name, server) {
  const deadline = Date.now() + 1000 * Math.min(COLOCATION_SECONDS, warmUpSeconds);
  const colocated = () => server.colocated(WORKLOADS[name].keys ?? []);
  while (!(await colocated()) && Date.now() < deadline) await sleep(500);
  if (!(await colocated())) notes.push(`${name}: its keys were in several groups.`);
  await sleep(Math.min(700, 1000 * seconds));
}

/**
 * Runs a workload once on each server, and returns the results by server. Every second round reverses the order, because a cluster still compiles
 * and writes snapshots after its turn, which slows the server that follows it.
 */
async function runRound(name, servers, round) {
  const results = new Map();
  for (const server of round % 2 === 0 ? servers : servers.toReversed()) {
    results.set(server, await run(name, server, round === 0 && server !== redis ? { settle: () => awaitColocation(name, server) } : {}));
  }
  return results;
}

/** Returns the round with the median ratio. */
async function compare(name) {
  const pairs = [];
  const otherServers = [...besides, single, replicated].filter(Boolean);
  for (let round = 0; round < rounds; round++) {
    const results = await runRound(name, [pontoon, redis, ...otherServers], round);
    const [ours, theirs] = [results.get(pontoon), results.get(redis)];
    if (!ours || !theirs) return undefined;
    const others = [];
    for (const server of otherServers) {
      const its = results.get(server);
      others.push(its?.rate / theirs.rate);
      if (its?.errors.length) notes.push(`${name}: ${its.errors.length} errors on port ${server.port}; the first: ${its.errors[0]}`);
    }
    if (replicated) others.push(ours.rate / results.get(replicated)?.rate);
    pairs.push({ ours, theirs, others, ratio: ours.rate / theirs.rate });
  }
  for (const [side, server] of [["ours", pontoon], ["theirs", redis]]) {
    const errors = pairs.flatMap((pair) => pair[side].errors);
    if (errors.length > 0) notes.push(`${name}: ${errors.length} errors on ${server.name}; the first: ${errors[0]}`);
  }
  const others = pairs[0].others.map((_, index) => pairs.map((pair) => pair.others[index]));
  return { ...median(pairs, (pair) => pair.ratio), ratios: [pairs.map((pair) => pair.ratio), ...others] };
}

/**
 * Runs a workload during a disruption. Prints the throughput of its worst five seconds, relative to
 * the five seconds before the disruption.
 */
async function worstDuring(name, what, disrupt) {
  const perSecond = [];
  const trial = new Trial({ server: pontoon, seconds: 0.1 });
  trial.measure = async () => {
    await sleep(3000);
    const timer = setInterval(() => perSecond.push(trial.operations), 1000);
    await sleep(6100);
    await disrupt();
    clearInterval(timer);
  };
  const { errors } = await trial.run(WORKLOADS[name]);
  const windows = perSecond.slice(5).map((count, index) => count - perSecond[index]);
  const share = (count) => (count / windows[0]).toFixed(2);
  console.error(`${name} in ${what}, every 5 s: ${windows.filter((_, index) => index % 5 === 0).map(share).join(" ")}`);
  console.log(`Worst 5 s of ${name} in ${what} against before: ${share(Math.min(...windows))}; ${errors.length} errors.`);
}

async function rollingRestart() {
  await promisify(execFile)(options["rolling-restart"], ["cluster", "rolling-restart", "--dir", options.cluster]);
  await sleep(20_000); // The last node gets its leaderships back only after it has warmed up.
}

async function split() {
  const isBalanced = async () => (await pontoon.control.call("REBALANCE", "STATUS")).includes("balanced");
  const deadline = Date.now() + 1000 * SPLIT_SECONDS_MAX;
  await pontoon.control.call("CONFIG", "SET", "min-shards", "2");
  while ((await isBalanced()) && Date.now() < deadline) await sleep(200);
  const began = Date.now();
  while (!(await isBalanced()) && Date.now() < deadline) await sleep(500);
  if (Date.now() >= deadline) quit(`the cluster has not split within ${SPLIT_SECONDS_MAX} s; --split needs one group and auto-shards`);
  notes.push(`The split took ${Math.round((Date.now() - began) / 1000)} s.`);
  await sleep(5000);
}

const printRow = (cells) => console.log(`| ${cells.join(" | ")} |`);
const perOperation = (result, counter) => Number((result[counter] / result.operations).toPrecision(3));

const millis = (result) => (result.p99 === undefined ? "-" : Number(result.p99.toPrecision(2)));

/**
 * Prints one result. `ratios` has each round's ratio, first for the cluster and then for the other
 * servers.
 */
function printResult(label, ours, theirs, ratios = [[ours.rate / theirs.rate]]) {
  printRow([
    ...[label, Math.round(ours.rate), Math.round(theirs.rate), withRange(ratios[0])],
    ...["entries", "messages", "syncs", "cpu", "routerCpu"].map((counter) => perOperation(ours, counter)),
    ...[perOperation(theirs, "cpu"), percent(compilerShare(ours))],
    ...[perOperation(ours, "busiestCpu"), millis(ours), millis(theirs), ...ratios.slice(1).map(withRange)],
  ]);
}

function printComparisons(results) {
  const both = (describe) => `Pontoon ${describe("ours")}, redis ${describe("theirs")}`;
  const quotient = (a, b) => both((side) => (results[a][side].rate / results[b][side].rate).toFixed(2));
  if (results["brpop-1"] && results["brpop-5"]) console.log(`Rate on five lists against one: ${quotient("brpop-5", "brpop-1")}.`);
  if (APPLICATIONS.every((name) => results[name])) {
    const mean = (column) => APPLICATIONS.reduce((product, name) => product * median(results[name].ratios.at(column), Number), 1) ** (1 / APPLICATIONS.length);
    console.log(`Applications: ${mean(0).toFixed(2)}.`);
    if (replicated) console.log(`Applications against replicated redis: ${mean(-1).toFixed(2)}.`);
    besideNames.forEach((name, index) => {
      console.log(`Applications, ${name}: ${mean(index + 1).toFixed(2)}, or ${(mean(index + 1) / mean(0)).toFixed(2)} of that.`);
    });
  }
  const beside = results["pipe-beside"];
  if (beside && results.pipe) console.log(`Duration of the load beside the light client against alone: ${quotient("pipe", "pipe-beside")}.`);
  if (beside) {
    const p99 = (side) => `${beside[side].p99Alone.toFixed(2)} and ${beside[side].p99Beside.toFixed(2)} ms`;
    console.log(`The light client's p99 alone and beside the load: ${both(p99)}.`);
  }
}

// Cold measurements: the first workload runs on processes that have just started, and the second on
// a JVM that has been warmed up only by the first.
const coldSeconds = Math.min(COLD_SECONDS, warmUpSeconds);
const cold = [];
for (const name of options.cold && coldSeconds > 0 ? [...names].slice(0, 2) : []) {
  if (cold.length > 0) await run(cold[0].name, pontoon, { seconds: coldSeconds });
  await run(name, redis); // Warms up the client's JIT compiler, which would slow the next run.
  const result = names.has(name) && (await run(name, pontoon, { seconds: coldSeconds, settle: async () => {} }));
  if (result) cold.push({ name, result, when: cold.length === 0 ? "after the start" : "as a new workload" });
}
await warmUp(pontoon, warmUpSeconds);
for (const cluster of besides) await warmUp(cluster, warmUpSeconds);
if (single) await warmUp(single, warmUpSeconds / 3);

const header = ["workload", "Pontoon ops/s", "redis ops/s", "ratio", "entries/op", "Raft messages/op", "syncs/op"];
header.push("Pontoon µs/op", "of which router", "redis µs/op", "JIT share", "busiest process µs/op", "Pontoon p99 ms", "redis p99 ms");
header.push(...besideNames.map((name) => `ratio of ${name}`));
if (single) header.push("ratio of one node");
if (replicated) header.push("ratio of replicated redis", "against replicated redis");
printRow(header);
printRow(header.map(() => "---"));
const results = {};
for (const name of names) {
  results[name] = await compare(name);
  if (results[name]) printResult(name, results[name].ours, results[name].theirs, results[name].ratios);
}
const compared = cold.filter(({ name }) => results[name]);
for (const { name, result } of compared) printResult(`${name}, first ${coldSeconds} s`, result, results[name].theirs);
console.log();
for (const { name, result, when } of compared) {
  console.log(`Rate of ${name} in the first ${coldSeconds} s ${when} against warm: ${(result.rate / results[name].ours.rate).toFixed(2)}.`);
}
printComparisons(results);
if (options.split) await worstDuring("rate-limiter", "a split", split);
if (options["rolling-restart"]) await worstDuring("bullmq", "a rolling restart", rollingRestart);
notes.forEach((note) => console.log(note));
process.exit();
