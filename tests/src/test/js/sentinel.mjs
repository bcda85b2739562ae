// For SentinelClientsTest: prints "CLIENT laddr=HOST:PORT" after each command that succeeds.
// The arguments are the Sentinel ports.
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { createSentinel } from 'redis';

const name = 'mymaster';
const sentinels = () => process.argv.slice(2).map((port) => ({ host: '127.0.0.1', port: Number(port) }));

async function repeat(title, command) {
  for (;;) {
    try {
      console.log(title, /laddr=\S+/.exec(await command())[0]);
    } catch (error) {
      console.log(title, 'failed:', error.message);
    }
    await sleep(200);
  }
}

// Runs one ioredis client for each set of options, and reports the distinct addresses that answered
// them.
function ioredis(title, optionsOfEach, command) {
  const clients = optionsOfEach.map((options) =>
    new Redis({ name, sentinels: sentinels(), sentinelCommandTimeout: 2000, ...options }).on('error', () => {}));
  repeat(title, async () => {
    const infos = await Promise.all(clients.map((client) => command(client).then(() => client.client('INFO'))));
    const addresses = new Set(infos.map((info) => /laddr=\S+/.exec(info)[0]));
    return [...addresses].join(',');
  });
}

// The clients have different retry delays, so that some are reconnecting whenever +switch-master
// arrives.
const detectors = Array.from({ length: 20 }, (_, i) => ({ failoverDetector: true, retryStrategy: () => 5 * i }));

ioredis('ioredis', [{ socketTimeout: 10_000 }], (client) => client.incr('ioredis'));
ioredis('ioredis-detector', detectors, (client) => client.incr('ioredis'));
ioredis('ioredis-replica', [{ role: 'slave', socketTimeout: 10_000 }], (client) => client.get('ioredis'));

async function nodeRedis(title, options, reads) {
  const client = createSentinel({ name, sentinelRootNodes: sentinels(), ...options });
  client.on('error', () => {});
  await client.connect();
  repeat(title, async () => {
    await (reads ? client.get('node-redis') : client.incr('node-redis'));
    return client.sendCommand(reads, ['CLIENT', 'INFO']);
  });
}

nodeRedis('node-redis', {}, false);
nodeRedis('node-redis-replica', { replicaPoolSize: 1 }, true);
