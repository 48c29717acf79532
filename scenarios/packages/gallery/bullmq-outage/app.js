// When a blocking read is overdue, the worker closes its connection. During an outage, that also cancels the attempts to reconnect.
// It takes ioredis 5.11.1 as well; with 6.2.0, the worker recovers. The argument is the package.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis-5.11';
import { always } from 'skerry/assert';

const { Queue, Worker } = await import(process.argv[2]);
const connection = new Redis('redis://cache', { maxRetriesPerRequest: null }).on('error', () => {});
let isDone = false;

const queue = new Queue('jobs', { connection }).on('error', () => {});
new Worker('jobs', async () => (isDone = true), { connection }).on('error', () => {});

await sleep(30_000);
queue.add('late', {});
await sleep(30_000);
always(isDone, 'after an outage, the worker takes jobs again');
