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

function ioredis(title, options, command) {
  const client = new Redis({ name, sentinels: sentinels(), sentinelCommandTimeout: 2000, ...options });
  client.on('error', () => {});
  repeat(title, async () => {
    await command(client);
    return client.client('INFO');
  });
}

ioredis('ioredis', { socketTimeout: 10_000 }, (client) => client.incr('ioredis'));
ioredis('ioredis-detector', { failoverDetector: true }, (client) => client.incr('ioredis'));
ioredis('ioredis-replica', { role: 'slave', socketTimeout: 10_000 }, (client) => client.get('ioredis'));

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
