import { db, serve } from './service.js';

const reserve = `
  with made as (insert into reservations values ($1, 'held') on conflict do nothing returning 1)
  update items set units = units - 1`;

const release = `
  with freed as (update reservations set status = 'released' where order_id = $1 and status = 'held' returning 1)
  update items set units = units + 1 from freed`;

serve({
  async 'PUT /reservations'(order) {
    await db.query(reserve, [order]);
  },
  async 'DELETE /reservations'(order) {
    await db.query("insert into reservations values ($1, 'released') on conflict do nothing", [order]);
    await db.query(release, [order]);
  },
});
