import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { db, serve } from './service.js';

const report = (error) => console.error(error.message);
const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null }).on('error', report);
const defaultJobOptions = { attempts: 5, backoff: 5000, removeOnComplete: true, removeOnFail: true };
const queue = new Queue('orders', { connection, defaultJobOptions }).on('error', report);

async function call(method, url) {
  const response = await fetch(url, { method, signal: AbortSignal.timeout(2000) });
  if (!response.ok) throw new Error(`${method} ${url} got ${response.status}`);
}

const statusOf = async (id) =>
  (await db.query('select status from orders where id = $1', [id])).rows[0].status;
const move = (id, from, to) =>
  db.query('update orders set status = $3 where id = $1 and status = $2', [id, from, to]);

async function fulfil({ data: { id } }) {
  const steps = [`http://stock:3000/reservations/${id}`, `http://payments:3000/charges/${id}`];
  if ((await statusOf(id)) === 'pending') {
    try {
      for (const step of steps) await call('PUT', step);
      await move(id, 'pending', 'confirmed');
    } catch {
      await move(id, 'pending', 'cancelling');
    }
  }
  if ((await statusOf(id)) === 'cancelling') {
    for (const step of steps.reverse()) await call('DELETE', step).catch(report);
    await move(id, 'cancelling', 'cancelled');
  }
}

new Worker('orders', fulfil, { connection }).on('error', report);

const enqueue = ({ id }) => queue.add('fulfil', { id }, { jobId: `order-${id}` });

// The table of orders is the outbox: if a job gets lost, its order is queued again.
async function enqueueUnfinished() {
  const { rows } = await db.query("select id from orders where status in ('pending', 'cancelling')");
  for (const order of rows) await enqueue(order);
}
setInterval(() => enqueueUnfinished().catch(report), 30_000);

serve({
  async 'POST /orders'() {
    const { rows } = await db.query('insert into orders default values returning id, status');
    enqueue(rows[0]).catch(report);
    return rows[0];
  },
});
