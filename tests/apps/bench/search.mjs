// Sends the tag and range query of the workload search from 32 callers that share one ioredis connection.
//   node search.mjs PORT ROUNDS SECONDS
import Redis from 'ioredis';

const [port, rounds, seconds] = process.argv.slice(2).map(Number);
const client = new Redis(port, '127.0.0.1');
const below = (bound) => Math.floor(Math.random() * bound);

async function rate() {
  const began = performance.now();
  let count = 0;
  const caller = async () => {
    for (; performance.now() - began < 1000 * seconds; count++) {
      const low = below(900_000);
      await client.call('FT.SEARCH', 'idx', `@tag:{t${below(100)}} @price:[${low} ${low + 100_000}]`, 'SORTBY', 'price', 'DIALECT', 2);
    }
  };
  await Promise.all(Array.from({ length: 32 }, caller));
  return Math.round((1000 * count) / (performance.now() - began));
}

await rate();
const rates = [];
while (rates.length < rounds) rates.push(await rate());
rates.sort((one, other) => one - other);
console.log(`${rates[rounds >> 1]} a second (${rates[0]}–${rates.at(-1)})`);
client.disconnect();
