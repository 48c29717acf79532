// Changes that look like fixes, but are not.
import { sendWelcome } from '../mail.js';
import { inTransaction, pool } from './db.js';

export async function withdraw(id, amount) {
  return inTransaction(async (client) => {
    const { rows } = await client.query('select balance from account where id = $1', [id]);
    if (rows[0].balance < amount) return false;
    await client.query('update account set balance = balance - $2 where id = $1', [id, amount]);
    return true;
  });
}

export async function goOffCall(id, shift) {
  return inTransaction(async (client) => {
    await client.query('set transaction isolation level repeatable read');
    const { rows } = await client.query('select id from doctor where shift = $1 and on_call', [shift]);
    if (rows.length < 2) return false;
    await client.query('update doctor set on_call = false where id = $1', [id]);
    return true;
  });
}

export async function buy(id, amount) {
  await inTransaction(async () => {
    await pool.query('update account set balance = balance - $2 where id = $1', [id, amount]);
    await pool.query('insert into purchase (amount) values ($1)', [amount]);
  });
}

export async function topUp(key, id, amount) {
  const { rows } = await pool.query('select key from payment where key = $1', [key]);
  if (rows.length > 0) return;
  await pool.query('update account set balance = balance + $2 where id = $1', [id, amount]);
  await pool.query('insert into payment (key) values ($1)', [key]);
}

export async function signUp(email) {
  await inTransaction(async (client) => {
    await client.query('insert into customer (email) values ($1)', [email]);
    await sendWelcome(email);
  });
}

export async function claimJob() {
  const { rows } = await pool.query(
    "select id from job where status = 'waiting' order by id limit 1 for update skip locked",
  );
  if (rows[0]) await pool.query("update job set status = 'running' where id = $1", [rows[0].id]);
  return rows[0];
}

export async function enrol(courseId) {
  const { rowCount } = await pool.query(
    `insert into enrolment (course_id) select $1::int
     where (select count(*) from enrolment where course_id = $1) < (select capacity from course where id = $1)`,
    [courseId],
  );
  return rowCount === 1;
}
