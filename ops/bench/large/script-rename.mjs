#!/usr/bin/env node
// A script renames 100 MB, to another group if there is one.
import { connect, expect, measure, scale } from "./support.mjs";

const BYTES = 100_000_000 * scale;
const RENAME = "return redis.call('RENAME', KEYS[1], KEYS[2])";

const client = connect();

/** A name in another group than "old", if the server has one. */
async function newName() {
  const groupOf = async (key) => {
    const route = await client.call("ROUTE", key).catch(() => []);
    return route[route.indexOf("group") + 1];
  };
  for (let i = 0; i < 20; i++) {
    if ((await groupOf(`new${i}`)) !== (await groupOf("old"))) return `new${i}`;
  }
  return "new";
}

const fills = {
  string: () => client.setrange("old", BYTES - 1, "x"),
  list: async () => {
    const elements = Array(500).fill("x".repeat(1_000));
    for (let bytes = 0; bytes < BYTES; bytes += 500_000) await client.rpush("old", ...elements);
  },
};
for (const [type, fill] of Object.entries(fills)) {
  let name = "new";
  await measure(`a script renames a ${type} of ${BYTES / 1e6} MB`, {
    prepare: async () => {
      await client.del(name);
      await fill();
      name = await newName();
    },
    run: async () => expect(await client.eval(RENAME, 2, "old", name), "OK"),
  });
  await client.del(name);
}
client.disconnect();
