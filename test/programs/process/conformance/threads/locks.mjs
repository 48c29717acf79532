import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { locks, Worker } from 'node:worker_threads';

console.log(locks === navigator.locks);

const hold = (label, options = {}) =>
  locks
    .request('a', options, async (lock) => {
      console.log(label, 'gets', lock?.mode);
      await sleep(20);
      return label;
    })
    .catch((error) => `${label} ${error.name}`);

const queue = [
  hold('reader 1', { mode: 'shared' }),
  hold('reader 2', { mode: 'shared' }),
  hold('writer'),
  hold('late reader', { mode: 'shared' }),
  hold('impatient', { ifAvailable: true }),
];
console.log('all have asked');
const { held, pending } = await locks.query();
console.log(held.length, pending.map(({ name, mode }) => `${name} ${mode}`).join());
console.log(await Promise.all(queue));

const giveUp = new AbortController();
const contest = [hold('victim'), hold('quitter', { signal: giveUp.signal }), hold('thief', { steal: true })];
giveUp.abort();
console.log(await Promise.all(contest));

await locks.request('b', () => JSON.parse('{')).catch((error) => console.log(error.name));

const worker = new Worker(
  `const { parentPort } = require('node:worker_threads');
  navigator.locks.request('a', () => new Promise((release) => parentPort.on('message', release).postMessage('held')));`,
  { eval: true },
);
await once(worker, 'message');
await hold('main', { ifAvailable: true });
const waiting = hold('main');
worker.postMessage('release');
await waiting;
await worker.terminate();
