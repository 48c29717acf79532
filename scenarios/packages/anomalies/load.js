// Puts a server under load, and prints how often an anomaly occurred. It also runs against a real server, whose data it deletes:
//   DATABASE_URL=postgres://… node load.js 'a job is taken twice' broken 500
import { setTimeout as sleep } from 'node:timers/promises';
import * as postgres from './postgres.js';
import * as redis from './redis.js';

const [name, variant, rounds] = process.argv.slice(2);
const server = name in postgres.anomalies ? postgres : redis;
const { setUp, act, count } = server.anomalies[name];

const connections = await Promise.all(Array.from({ length: 6 }, server.connect));
await server.reset(connections[0], setUp);
const memory = {};
let seen = 0;
for (let round = 0; round < Number(rounds); round += 1) {
  const results = await Promise.all(
    connections.map(async (db, client) => {
      if (Math.random() < 0.3) await sleep(1);
      return act(db, { client, round, memory, isFixed: variant === 'fixed' });
    }),
  );
  seen += results.filter((result) => result === true).length;
}
console.log(seen + ((await count?.(connections[0], memory)) ?? 0));
process.exit();
