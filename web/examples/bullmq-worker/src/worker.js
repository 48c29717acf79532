import { Worker } from 'bullmq';
import { db, redis } from './connections.js';

async function charge(job) {
  const { rows } = await db.query('select * from orders where id = $1', [job.data.orderId]);
  const [order] = rows;
  if (order.status === 'paid') return;

  const response = await fetch(`${process.env.PAYMENTS_URL}/charges`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ order: order.id, amount: order.amount }),
    signal: AbortSignal.timeout(1000),
  });
  if (!response.ok) throw new Error(`The payment provider responded with ${response.status}`);
  await db.query("update orders set status = 'paid' where id = $1", [order.id]);
}

const worker = new Worker('payments', charge, { connection: redis, concurrency: 5 });
worker.on('failed', (job, error) => console.error(`Job ${job?.id} failed: ${error.message}`));
worker.on('error', console.error);
