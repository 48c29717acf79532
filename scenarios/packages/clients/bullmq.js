// Delayed jobs, which must keep their order, and a job that succeeds at its second attempt.
import { Queue, QueueEvents, Worker } from 'bullmq';

const connection = { host: 'cache' };
const queue = new Queue('jobs', { connection });
const events = new QueueEvents('jobs', { connection });
const order = [];

async function work({ id, name, attemptsMade }) {
  if (name === 'delayed') return order.push(id);
  if (attemptsMade === 0) throw new Error('not yet');
  return `attempt ${attemptsMade + 1}`;
}

const worker = new Worker('jobs', work, { connection });
await events.waitUntilReady();

const delayed = await queue.addBulk(Array(12).fill({ name: 'delayed', data: {}, opts: { delay: 500 } }));
await delayed.at(-1).waitUntilFinished(events);
console.log(order.join(' '));

const flaky = await queue.add('flaky', {}, { attempts: 2, backoff: 200 });
console.log(await flaky.waitUntilFinished(events));

await Promise.all([worker.close(), events.close(), queue.close()]);
