// The client of the workload "zones" of ops/bench/run, which starts the servers and documents the options.
// Each argument is NAME=HOST:PORT, and the last server is the Redis that the others are compared with.
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { barChart } from "./chart.mjs";
import { Server } from "./servers.mjs";
import { median, withRange } from "./statistics.mjs";
import { Trial } from "./trial.mjs";
import { APPLICATIONS, WORKLOADS, durableSets } from "./workloads.mjs";

const WARM_UP_SLICE_SECONDS = 2;

const text = { type: "string" };
const { values: options, positionals } = parseArgs({ allowPositionals: true, options: { rows: text, rounds: text, seconds: text, "warm-up": text, chart: text } });
const servers = positionals.map((argument) => {
  const [, name, host, port] = argument.match(/(.*)=(.*):(\d+)/);
  return Object.assign(new Server(Number(port), host), { name });
});
const [clusters, redis] = [servers.slice(0, -1), servers.at(-1)];
const workloads = { ...WORKLOADS, waitaof: { run: (trial) => durableSets(trial, trial.server === redis) } };
const names = options.rows ? options.rows.split(",") : [...APPLICATIONS, "waitaof"];
const unknown = names.find((name) => ![...APPLICATIONS, "waitaof"].includes(name));
if (unknown) {
  console.error(`unknown row ${unknown}; the rows are ${APPLICATIONS.join(", ")} and waitaof`);
  process.exit(2);
}

async function rate(name, server, seconds) {
  const result = await new Trial({ server, seconds, settle: () => sleep(500) }).run(workloads[name]);
  if (result.errors.length > 0) {
    console.error(`${name}: ${result.errors.length} errors on ${server.name}; the first: ${result.errors[0]}`);
    process.exitCode = 1;
  }
  return result.rate;
}

for (const cluster of clusters) {
  const deadline = Date.now() + 1000 * Number(options["warm-up"]);
  for (let turn = 0; Date.now() < deadline; turn++) await rate(names[turn % names.length], cluster, WARM_UP_SLICE_SECONDS);
}

const printRow = (cells) => console.log(`| ${cells.join(" | ")} |`);
const header = ["workload", "Redis ops/s", ...clusters.map(({ name }) => `ratio of ${name}`)];
printRow(header);
printRow(header.map(() => "---"));
const medians = {};
const charted = {};
for (const name of names) {
  const rounds = [];
  for (let round = 0; round < Number(options.rounds); round++) {
    const rates = new Map();
    for (const server of round % 2 === 0 ? servers : servers.toReversed()) rates.set(server, await rate(name, server, Number(options.seconds)));
    rounds.push(rates);
  }
  const ratios = clusters.map((cluster) => rounds.map((rates) => rates.get(cluster) / rates.get(redis)));
  medians[name] = ratios.map((each) => median(each, Number));
  if (APPLICATIONS.includes(name)) charted[name] = ratios[0];
  printRow([name, Math.round(median(rounds.map((rates) => rates.get(redis)), Number)), ...ratios.map(withRange)]);
}
if (APPLICATIONS.every((name) => medians[name])) {
  const mean = (index) => APPLICATIONS.reduce((product, name) => product * medians[name][index], 1) ** (1 / APPLICATIONS.length);
  printRow(["geometric mean of the applications", "", ...clusters.map((_, index) => mean(index).toFixed(2))]);
}
if (options.chart) writeFileSync(options.chart, barChart("Rate against a Redis with two replicas, in three simulated zones", charted));
process.exit();
