import { db, serve } from './service.js';

serve({
  async 'PUT /charges'(order) {
    await db.query('insert into charges values ($1, 10) on conflict do nothing', [order]);
  },
  // A refund always leaves a row, so that a charge which is still on its way has no effect.
  async 'DELETE /charges'(order) {
    await db.query('insert into charges values ($1, 0) on conflict (order_id) do update set amount = 0', [
      order,
    ]);
  },
});
