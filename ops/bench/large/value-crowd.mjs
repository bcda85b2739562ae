#!/usr/bin/env node
// Ten clients send a large SET at once. Each gets OK or a refusal that names its limit, keeps its connection, and no server dies.
// CROWD_MB: the size (130, the most that a router takes with 1 GB of memory). To give the servers the limits of such a container:
//   PONTOON_JAVA_OPTS=-Xmx256m ops/bench/large.sh --set memory.max=281mb value-crowd
import { once } from "node:events";
import { createConnection } from "node:net";
import { address, expect, print, residentMegabytes } from "./support.mjs";

const megabytes = Number(process.env.CROWD_MB ?? 130);
const value = Buffer.alloc(megabytes << 20, "x");

async function call(socket, ...buffers) {
  buffers.forEach((each) => socket.write(each));
  const [reply] = await Promise.race([once(socket, "data"), once(socket, "end")]);
  return String(reply).trim();
}

/** Returns whether the value was stored. */
async function set(key) {
  const socket = createConnection(address);
  const reply = await call(socket, `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${value.length}\r\n`, value, "\r\n");
  if (!/^(\+OK|-(BUSY|OOM) .*(-Xmx|memory\.max|maxmemory))/.test(reply)) throw new Error(reply);
  expect(await call(socket, `STRLEN ${key}\r\n`), reply === "+OK" ? `:${value.length}` : ":0");
  socket.destroy();
  return reply === "+OK";
}

let most = 0;
const sampler = setInterval(() => (most = Math.max(most, residentMegabytes())), 50); // throws if a server has died
const stored = await Promise.all(Array.from({ length: 10 }, (_, i) => set(`crowd:${i}`)));
clearInterval(sampler);
print(`ten SETs of ${megabytes} MB at once: refused`, stored.filter((each) => !each).length);
print(`ten SETs of ${megabytes} MB at once: most resident MB of a server`, Math.max(most, residentMegabytes()));
