// LangGraph's checkpointers and store.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Annotation, Command, END, interrupt, START, StateGraph } from "@langchain/langgraph";
import { RedisSaver } from "@langchain/langgraph-checkpoint-redis";
import { ShallowRedisSaver } from "@langchain/langgraph-checkpoint-redis/shallow";
import { RedisStore } from "@langchain/langgraph-checkpoint-redis/store";
import { createClient } from "redis";

const url = process.env.REDIS_URL;

// The library logs some failures and continues, so its log must stay empty.
console.error = (...words) => assert.fail(words.join(" "));

const State = Annotation.Root({ log: Annotation({ reducer: (all, more) => all.concat(more), default: () => [] }) });

function approvals(checkpointer) {
  return new StateGraph(State)
    .addNode("draft", () => ({ log: ["draft"] }))
    .addNode("review", () => ({ log: [interrupt("approve?")] }))
    .addEdge(START, "draft")
    .addEdge("draft", "review")
    .addEdge("review", END)
    .compile({ checkpointer });
}

async function collect(items) {
  const all = [];
  for await (const item of items) all.push(item);
  return all;
}

test("a graph resumes on another connection, and its checkpoints are searched", async (t) => {
  const savers = [await RedisSaver.fromUrl(url), await RedisSaver.fromUrl(url)];
  t.after(() => Promise.all(savers.map((saver) => saver.end())));
  const threads = ["thread-1", "thread-2", "user@example.com"].map((id) => ({ configurable: { thread_id: id } }));
  for (const thread of threads) await approvals(savers[0]).invoke({ log: ["start"] }, thread);
  for (const thread of threads) {
    const state = await approvals(savers[1]).invoke(new Command({ resume: "approved" }), thread);
    assert.deepEqual(state.log, ["start", "draft", "approved"]);
    const steps = async (filter) => (await collect(savers[1].list(thread, { filter }))).map((each) => each.metadata.step).sort();
    assert.deepEqual(await steps({ source: "loop" }), [0, 1, 2]);
    assert.deepEqual(await steps({ source: "input" }), [-1]);
    assert.deepEqual(await steps({ step: 1 }), [1]);
  }
  assert.equal((await collect(savers[0].list(null, { filter: { source: "input" } }))).length, 3);
  await savers[0].deleteThread("thread-1");
  assert.equal((await collect(savers[1].list(null, { filter: { source: "input" } }))).length, 2);
});

test("the shallow checkpointer keeps the last checkpoint", async (t) => {
  const saver = await ShallowRedisSaver.fromUrl(url);
  t.after(() => saver.end());
  const thread = { configurable: { thread_id: "shallow" } };
  await approvals(saver).invoke({ log: [] }, thread);
  assert.deepEqual((await approvals(saver).invoke(new Command({ resume: "yes" }), thread)).log, ["draft", "yes"]);
  assert.equal((await collect(saver.list(thread, { filter: { source: "loop" } }))).length, 1);
});

test("the store reads its own writes, pages, and finds the nearest items", async (t) => {
  // A fake embedding: the number in a text is taken as an angle on the unit circle.
  const embedding = (text) => [Math.cos(parseFloat(text) / 20), Math.sin(parseFloat(text) / 20), 0.1, 0];
  const embed = { embedDocuments: async (texts) => texts.map(embedding) };
  const store = await RedisStore.fromConnString(url, { index: { dims: 4, embed, fields: ["text"] } });
  t.after(() => store.close());
  const namespace = (i) => ["memories", i % 2 ? "odd" : "even"];
  const keys = (items) => items.map((item) => item.key);
  for (let i = 0; i < 60; i++) {
    await store.put(namespace(i), `item-${i}`, { text: `${i}`, third: i % 3 });
    assert.equal((await store.get(namespace(i), `item-${i}`)).value.text, `${i}`);
  }
  assert.deepEqual(keys(await store.search(["memories", "odd"], { limit: 3, offset: 1 })), ["item-57", "item-55", "item-53"]);
  assert.deepEqual(keys(await store.search(["memories"], { query: "20.2", limit: 3 })), ["item-20", "item-21", "item-19"]);
  assert.deepEqual(keys(await store.search(["memories"], { query: "20.2", limit: 3, filter: { third: 0 } })), ["item-21"]);
  assert.deepEqual(await store.listNamespaces(), [["memories", "even"], ["memories", "odd"]]);

  await store.put(namespace(20), "item-20", { text: "55.5" });
  await store.delete(namespace(21), "item-21");
  assert.equal(await store.get(namespace(21), "item-21"), null);
  assert.deepEqual(keys(await store.search(["memories"], { query: "20.2", limit: 2 })), ["item-19", "item-22"]);
  const statistics = await store.getStatistics();
  assert.deepEqual([statistics.totalDocuments, statistics.vectorDocuments], [59, 59]);
});

test("a store without its index is empty", async (t) => {
  const client = await createClient({ url }).connect();
  t.after(() => client.close());
  await client.sendCommand(["FT._DROPINDEXIFX", "store"]);
  const store = new RedisStore(client);
  assert.equal(await store.get(["memories"], "item-1"), null);
  assert.deepEqual(await store.search(["memories"]), []);
});
