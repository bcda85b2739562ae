#!/usr/bin/env node
// MULTIs of 20 MB and 100 MB in commands of 1 KB, a large ZADD and SETBIT, and SET and GET of 100 MB and 512 MB. The scale is ignored.
// SIZES="100" selects sizes. A plain socket is used, since a client library would take longer than the server.
import { createConnection } from "node:net";
import { address, connect, expect, measure } from "./support.mjs";

const MB = 1 << 20;
const client = connect();
const socket = createConnection(address);

/** Sends the buffers, and resolves when an error or a reply of the expected length has arrived. */
function exchange(buffers, expected) {
  return new Promise((resolve, reject) => {
    let received = 0;
    socket.removeAllListeners("data").on("data", (bytes) => {
      const error = bytes.indexOf("-"); // no value contains "-"
      received += bytes.length;
      if (error >= 0) reject(new Error(bytes.toString("latin1", error, error + 300)));
      else if (received >= expected) resolve(expect(received, expected));
    });
    buffers.forEach((each) => socket.write(each));
  });
}

const bulk = (text) => `$${text.length}\r\n${text}\r\n`;
const command = (...words) => `*${words.length}\r\n${words.map(bulk).join("")}`;

const rounds = process.env.ROUNDS;
process.env.ROUNDS = rounds ?? "3";
for (const count of [20_000, 100_000]) {
  const sets = Array.from({ length: count }, (_, i) => command("SET", `multi:${i}`, "x".repeat(1024)));
  const transaction = Buffer.from(command("MULTI") + sets.join("") + command("EXEC"));
  const replies = "+OK\r\n".length + count * "+QUEUED\r\n+OK\r\n".length + `*${count}\r\n`.length;
  await measure(`MULTI of ${count / 1000} MB`, { run: () => exchange([transaction], replies) });
}
await client.flushall();

const members = Array.from({ length: 1_000_000 }, (_, i) => bulk(String(i)) + bulk(`member:${i}`));
const zadd = Buffer.from(`*${2 + 2 * members.length}\r\n${bulk("ZADD")}${bulk("large")}${members.join("")}`);
await measure("ZADD of a million members", { prepare: () => client.del("large"), run: () => exchange([zadd], ":1000000\r\n".length) });
await measure("SETBIT at 1000000000", { prepare: () => client.del("large"), run: async () => expect(await client.setbit("large", 1e9, 1), 0) });

for (const megabytes of (process.env.SIZES ?? "100 512").split(" ").map(Number)) {
  process.env.ROUNDS = rounds ?? "2";
  const value = Buffer.alloc(megabytes * MB, "x");
  const head = `$${value.length}\r\n`;
  const set = [`*3\r\n${bulk("SET")}${bulk("large")}${head}`, value, "\r\n"];
  await measure(`SET of ${megabytes} MB`, { prepare: () => client.del("large"), run: () => exchange(set, 5) });
  await measure(`GET of ${megabytes} MB`, { run: () => exchange([command("GET", "large")], head.length + value.length + 2) });
}
socket.destroy();
client.disconnect();
