// Redis OM for Node, on hashes and on JSON documents.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, EntityId, Repository, Schema, SearchError } from "redis-om";

const fields = {
  artist: { type: "string" },
  title: { type: "text", sortable: true },
  singer: { type: "text", matcher: "dm:en" },
  year: { type: "number", sortable: true },
  genres: { type: "string[]" },
  live: { type: "boolean" },
  released: { type: "date", sortable: true },
  studio: { type: "point" },
};

const album = (i) => ({
  artist: i % 3 ? "The Mushroomheads" : "AC/DC, live & loud",
  title: i === 7 ? "The Righteous Butterfly" : `Running number ${i}`,
  singer: i === 8 ? "John" : "Mary",
  year: 1980 + i,
  genres: i % 2 ? ["metal", "hard rock"] : ["pop"],
  live: i % 5 === 0,
  released: new Date(Date.UTC(1980 + i, 0, 1)),
  studio: { longitude: 10 + i, latitude: 50 },
});

for (const dataStructure of ["HASH", "JSON"]) {
  test(`a repository on ${dataStructure}`, async (t) => {
    const client = await new Client().open(process.env.REDIS_URL);
    t.after(() => client.close());
    const albums = new Repository(new Schema(`album${dataStructure}`, fields, { dataStructure }), client);
    await albums.dropIndex();
    const saved = [];
    for (let i = 0; i < 30; i++) {
      if (i === 15) await albums.createIndex();
      saved.push(await albums.save(album(i)));
    }
    await albums.createIndex();
    const where = (field) => albums.search().where(field);
    const numbers = async (search) => (await search.return.all({ pageSize: 4 })).map((each) => each.year - 1980).sort((a, b) => a - b);

    assert.deepEqual(await numbers(albums.search()), [...Array(30).keys()]);
    assert.equal(await where("artist").equals("AC/DC, live & loud").return.count(), 10);
    assert.equal(await where("artist").does.not.equal("AC/DC, live & loud").return.count(), 20);
    assert.deepEqual(await numbers(where("year").between(1983, 1989).and("genres").contains("hard rock")), [3, 5, 7, 9]);
    assert.deepEqual(await numbers(where("year").lt(1982).or("year").gte(2008)), [0, 1, 28, 29]);
    assert.deepEqual(await numbers(where("live").is.true().and((s) => s.where("year").gt(2000).or("year").equals(1985))), [5, 25]);
    assert.deepEqual(await numbers(where("released").after(new Date(Date.UTC(2007, 5)))), [28, 29]);
    assert.equal(await where("title").matches("runs").return.count(), 29);
    assert.deepEqual(await numbers(where("title").matchesExactly("righteous butterfly")), [7]);
    assert.deepEqual(await numbers(where("title").matches("buterfly", { fuzzyMatching: true })), [7]);
    assert.deepEqual(await numbers(where("title").matches("butter*")), [7]);
    assert.deepEqual(await numbers(where("singer").matches("Jon")), [8]);
    assert.deepEqual(await numbers(where("studio").inRadius((circle) => circle.origin(20, 50).radius(100).kilometers)), [9, 10, 11]);
    assert.deepEqual((await albums.search().sortDescending("year").return.page(2, 3)).map((each) => each.year), [2007, 2006, 2005]);
    assert.equal(await albums.search().return.minId("released"), saved[0][EntityId]);
    assert.deepEqual(await albums.search().return.max("year"), saved[29]);
    assert.equal((await albums.search().return.allIds()).length, 30);
    await assert.rejects(albums.searchRaw("@year:[1").return.all(), SearchError);

    await albums.save({ ...saved[7], title: "Renamed" });
    await albums.remove(saved[8][EntityId]);
    assert.deepEqual(await numbers(where("title").matches("butterfly").or("singer").matches("Jon")), []);
    await albums.dropIndex();
    assert.equal((await albums.fetch(saved[7][EntityId])).title, "Renamed");
  });
}
