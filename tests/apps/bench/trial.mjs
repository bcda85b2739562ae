// One run of one workload against one server.
import { setTimeout as sleep } from "node:timers/promises";

const CLEANUP_TIMEOUT_MS = 10_000;

export class Trial {
  running = true;
  #operations = 0;
  #latencies = [];
  #errors = [];
  #cleanups = [];
  #result = {};

  /**
   * Options: `server`; `work`, a temporary directory; `seconds` to measure; `commands` for a bulk load; and `settle`, an async function that runs
   * under load before the measurement.
   */
  constructor(options) {
    Object.assign(this, options);
  }

  /** Returns the operations, seconds and errors, and the growth of the server's counters. Leaves the server empty. */
  async run(workload) {
    try {
      await workload.run(this);
      return { ...this.#result, rate: this.#result.operations / this.#result.seconds, errors: this.#errors };
    } finally {
      this.running = false;
      for (const cleanup of this.#cleanups.reverse()) await Promise.race([cleanup(), sleep(CLEANUP_TIMEOUT_MS)]);
      await this.server.control.flushall();
    }
  }

  count = () => void this.#operations++;

  /** Counts an operation that took `millis` milliseconds. */
  countTimed(millis) {
    this.#operations++;
    this.#latencies.push(millis);
  }

  get operations() {
    return this.#operations;
  }

  fail = (error) => void (this.running && this.#errors.push(error.message ?? String(error)));

  /** Registers a step of the shutdown. The steps run in reverse order. */
  defer(cleanup) {
    this.#cleanups.push(cleanup);
  }

  /** Measures clients that are running. `operations` returns how many they have completed so far. */
  async measure(operations = () => this.#operations) {
    await this.settle();
    await this.measureCall(async () => {
      const [before, start] = [operations(), performance.now()];
      await sleep(1000 * this.seconds);
      return { operations: operations() - before, seconds: (performance.now() - start) / 1000 };
    });
  }

  /** Measures an async function that returns its operations and seconds. */
  async measureCall(call) {
    const before = await this.server.counters();
    this.#latencies = [];
    this.#result = await call();
    this.#result.p99 ??= Float64Array.from(this.#latencies).sort()[Math.floor(0.99 * this.#latencies.length)];
    for (const [name, value] of Object.entries(await this.server.counters())) this.#result[name] = value - before[name];
    const processes = Object.keys(before).filter((name) => name.startsWith("process "));
    this.#result.busiestCpu = Math.max(...processes.map((name) => this.#result[name]));
  }
}
