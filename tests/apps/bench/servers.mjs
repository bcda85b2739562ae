// The two servers under test, and their cumulative counters: CPU time from /proc, log entries and Raft messages from /metrics.
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import Redis from "ioredis";

const MICROS_PER_TICK = 1e6 / Number(execFileSync("getconf", ["CLK_TCK"]));

/** The name and CPU microseconds of a process or thread; a thread may have ended since it was listed. */
function stat(path) {
  try {
    const [, name, rest] = readFileSync(`${path}/stat`, "latin1").match(/\((.*)\) (.*)/);
    const fields = rest.split(" ");
    return { name, micros: (Number(fields[11]) + Number(fields[12])) * MICROS_PER_TICK };
  } catch (error) {
    if (error.code === "ENOENT" || error.code === "ESRCH") return { name: "", micros: 0 };
    throw error;
  }
}

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
const cpu = (processes) => sum(processes.map(({ pid }) => stat(`/proc/${pid}`).micros));
const cpuOfEach = (processes) => Object.fromEntries(processes.map((each) => [`process ${each.pid}`, cpu([each])]));
const metric = (text, name) => sum([...text.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, "gm"))].map((match) => Number(match[1])));

export class Server {
  constructor(port, host = "127.0.0.1") {
    this.port = port;
    this.url = `redis://${host}:${port}`;
    this.control = new Redis(this.url);
  }

  async counters() {
    return {};
  }
}

export class RedisServer extends Server {
  /** `pids` are the process IDs of the master and its replicas. */
  constructor(port, ...pids) {
    super(port);
    this.name = pids.length > 1 ? "replicated redis" : "redis";
    this.processes = pids.map((pid) => ({ pid }));
  }

  async counters() {
    return { cpu: cpu(this.processes), ...cpuOfEach(this.processes) };
  }

  async colocated() {
    return true;
  }
}

export class Cluster extends Server {
  name = "Pontoon";
  // The CPU time of each JIT compiler thread. The JVM ends idle compiler threads, so a sum over the
  // live threads would lose their time.
  #compilerMicros = new Map();

  constructor(port, dir) {
    super(port);
    this.processes = readdirSync(dir)
      .filter((name) => existsSync(`${dir}/${name}/pid`))
      .map((name) => ({
        router: name.startsWith("router"),
        pid: Number(readFileSync(`${dir}/${name}/pid`, "utf8")),
        metrics: [...readFileSync(`${dir}/${name}/log`, "utf8").matchAll(/^metrics: (\S+)/gm)].at(-1)?.[1],
      }));
  }

  async counters() {
    const nodes = this.processes.filter((each) => !each.router && each.metrics);
    const text = (await Promise.all(nodes.map(async (node) => (await fetch(node.metrics)).text()))).join("\n");
    for (const { pid } of this.processes) {
      for (const thread of readdirSync(`/proc/${pid}/task`)) {
        const { name, micros } = stat(`/proc/${pid}/task/${thread}`);
        if (/^C[12] Compiler/.test(name)) this.#compilerMicros.set(thread, micros);
      }
    }
    return {
      cpu: cpu(this.processes),
      ...cpuOfEach(this.processes),
      routerCpu: cpu(this.processes.filter((each) => each.router)),
      compilerCpu: sum([...this.#compilerMicros.values()]),
      entries: metric(text, "pontoon_raft_proposals_total"),
      messages: metric(text, "pontoon_raft_messages_total"),
      syncs: metric(text, "pontoon_wal_fsync_seconds_count"),
    };
  }

  /** Whether one group holds all these keys. */
  async colocated(keys) {
    const routes = await Promise.all(keys.map((key) => this.control.call("ROUTE", key)));
    return new Set(routes.map((route) => route[route.indexOf("group") + 1])).size <= 1;
  }
}
