import { Queue } from 'bullmq';
import express from 'express';
import { db, redis } from './connections.js';

const payments = new Queue('payments', {
  connection: redis,
  defaultJobOptions: { attempts: 10, backoff: { type: 'exponential', delay: 200 } },
});
const app = express().use(express.json());

app.post('/orders', async (request, response) => {
  const amount = request.body?.amount;
  if (!Number.isInteger(amount) || amount < 1) {
    return response.status(400).json({ error: 'amount must be a positive integer' });
  }
  const { rows } = await db.query('insert into orders (amount) values ($1) returning *', [amount]);
  await payments.add('charge', { orderId: rows[0].id });
  response.status(202).json(rows[0]);
});

app.get('/orders', async (_request, response) => {
  const { rows } = await db.query('select * from orders');
  response.json(rows);
});

app.listen(process.env.PORT ?? 3000);
