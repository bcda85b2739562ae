#!/usr/bin/env node
// The scripts of a spam filter such as Rspamd, which count or read 1,000 undeclared keys.
import { connect, cpuMillis, print, scale } from "./support.mjs";

const TOKENS = 1_000;
const CALLERS = 4;
const CALLS = 50 * scale;
const ROUNDS = Number(process.env.ROUNDS ?? 6);

const CLASSIFY = `local found = {}
for i = 1, #ARGV do
  local count = redis.call('HGET', KEYS[1] .. ARGV[i], 'spam')
  if count then found[#found + 1] = {i, tonumber(count)} end
end
return found`;
const LEARN = "for i = 1, #ARGV do redis.call('HINCRBY', KEYS[1] .. ARGV[i], 'spam', 1) end return #ARGV";

const client = connect();

/** The processor time of one call in the cheapest round. The tokens are drawn from so many. */
async function processorMillis(script, vocabulary, callers) {
  const sha = await client.script("LOAD", script);
  const tokens = () => Array.from({ length: TOKENS }, () => Math.floor(Math.random() * vocabulary));
  const caller = async () => {
    const own = connect();
    for (let i = 0; i < (CALLS * CALLERS) / callers; i++) await own.evalsha(sha, 1, "token:", ...tokens());
    own.disconnect();
  };
  let least = Infinity;
  for (let round = 0; round < ROUNDS; round++) {
    const before = cpuMillis();
    await Promise.all(Array.from({ length: callers }, caller));
    least = Math.min(least, (cpuMillis() - before) / (CALLERS * CALLS));
  }
  return least;
}

print(`a script that counts ${TOKENS} undeclared keys: processor ms`, await processorMillis(LEARN, 100_000, 1));
print(`a script that reads ${TOKENS} undeclared keys: processor ms`, await processorMillis(CLASSIFY, 200_000, CALLERS));
client.disconnect();
