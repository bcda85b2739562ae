// The search commands of node-redis, in both protocols.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createClient } from "redis";

const vector = (position) => Buffer.from(new Float32Array([position, 0]).buffer);
const rows = (reply) => reply.results.map((row) => ({ ...row }));

for (const RESP of [2, 3]) {
  test(`RESP${RESP}`, async (t) => {
    const client = await createClient({ url: process.env.REDIS_URL, RESP }).connect();
    t.after(() => client.close());
    const index = `bikes${RESP}`;
    const schema = {
      model: "TEXT",
      kind: "TAG",
      price: { type: "NUMERIC", SORTABLE: true },
      shape: { type: "VECTOR", ALGORITHM: "HNSW", TYPE: "FLOAT32", DIM: 2, DISTANCE_METRIC: "L2" },
    };
    assert.equal(await client.ft.create(index, schema, { PREFIX: `${index}:` }), "OK");
    for (let i = 0; i < 40; i++) {
      await client.hSet(`${index}:${i}`, { model: `climbing bike ${i}`, kind: i % 4 ? "road" : "city", price: 10 * i, shape: vector(i) });
    }
    assert.ok((await client.ft._list()).includes(index));
    assert.equal(Number((await client.ft.info(index)).num_docs), 40);
    assert.deepEqual((await client.ft.tagVals(index, "kind")).sort(), ["city", "road"]);

    const found = await client.ft.search(index, "climb @kind:{city} @price:[100 +inf]", { SORTBY: "price", RETURN: ["price"], LIMIT: { from: 1, size: 2 } });
    assert.equal(found.total, 7);
    assert.deepEqual(found.documents.map((each) => [each.id, each.value.price]), [[`${index}:16`, "160"], [`${index}:20`, "200"]]);
    const PARAMS = { at: vector(9) };
    const near = await client.ft.search(index, "@kind:{city}=>[KNN 2 @shape $at AS d]", { PARAMS, SORTBY: "d", RETURN: ["d"] });
    assert.deepEqual(near.documents.map((each) => each.value.d), ["1", "9"]);

    const REDUCE = [{ type: "COUNT", AS: "count" }, { type: "AVG", property: "@price", AS: "mean" }];
    const byKind = [{ type: "GROUPBY", properties: "@kind", REDUCE }, { type: "SORTBY", BY: "@kind" }];
    assert.deepEqual(rows(await client.ft.aggregate(index, "*", { STEPS: byKind })), [
      { kind: "city", count: "10", mean: "180" },
      { kind: "road", count: "30", mean: "200" },
    ]);
    assert.deepEqual(rows(await client.ft.aggregate(index, "*=>[KNN 3 @shape $at]", { PARAMS, STEPS: byKind })), [
      { kind: "city", count: "1", mean: "80" },
      { kind: "road", count: "2", mean: "95" },
    ]);

    // Connections of a pool can be on different threads of the router.
    const other = await client.duplicate().connect();
    t.after(() => other.close());
    let page = await client.ft.aggregateWithCursor(index, "*", { LOAD: "@__key", COUNT: 7 });
    const keys = rows(page);
    while (Number(page.cursor) !== 0) {
      page = await other.ft.cursorRead(index, page.cursor);
      keys.push(...rows(page));
    }
    assert.equal(new Set(keys.map((row) => row.__key)).size, 40);

    const [, inside] = await client.multi().hSet(`${index}:new`, { kind: "cargo" }).ft.search(index, "@kind:{cargo}").exec();
    assert.equal(inside.total, 1);
    await client.ft.dropIndex(index, { DD: true });
    assert.deepEqual(await client.keys(`${index}:*`), []);
  });
}
