import { retryIf } from '../retry.js';
import { inTransaction, pool } from './db.js';

export async function withdraw(id, amount) {
  const { rowCount } = await pool.query(
    'update account set balance = balance - $2 where id = $1 and balance >= $2',
    [id, amount],
  );
  return rowCount === 1;
}

export async function book(seat) {
  const result = await pool.query('insert into booking (seat) values ($1) on conflict do nothing', [seat]);
  return result.rowCount === 1;
}

export async function deposit(id, amount) {
  await pool.query('update account set balance = balance + $2 where id = $1', [id, amount]);
}

export async function addInterest(id) {
  await inTransaction(async (client) => {
    const { rows } = await client.query('select balance from account where id = $1 for update', [id]);
    const balance = Math.round(rows[0].balance * 1.1);
    await client.query('update account set balance = $2 where id = $1', [id, balance]);
  });
}

export async function goOffCall(id, shift) {
  return inTransaction(async (client) => {
    const { rows } = await client.query(
      'select id from doctor where shift = $1 and on_call order by id for update',
      [shift],
    );
    if (rows.length < 2) return false;
    await client.query('update doctor set on_call = false where id = $1', [id]);
    return true;
  });
}

export async function takeLeave(id, shift) {
  const work = async (client) => {
    await client.query('set transaction isolation level serializable');
    const { rows } = await client.query('select id from doctor where shift = $1 and on_call', [shift]);
    if (rows.length < 2) return false;
    await client.query('update doctor set on_call = false where id = $1', [id]);
    return true;
  };
  const isConflict = (error) => error.code === '40001';
  return retryIf(isConflict, () => inTransaction(work));
}

export async function transfer(from, to, amount) {
  await inTransaction(async (client) => {
    await client.query('select id from account where id in ($1, $2) order by id for update', [from, to]);
    await client.query('update account set balance = balance - $2 where id = $1', [from, amount]);
    await client.query('update account set balance = balance + $2 where id = $1', [to, amount]);
  });
}

export async function buy(id, amount) {
  await inTransaction(async (client) => {
    await client.query('update account set balance = balance - $2 where id = $1', [id, amount]);
    await client.query('insert into purchase (amount) values ($1)', [amount]);
  });
}

export async function topUp(key, id, amount) {
  await inTransaction(async (client) => {
    const result = await client.query('insert into payment (key) values ($1) on conflict do nothing', [key]);
    if (result.rowCount === 0) return;
    await client.query('update account set balance = balance + $2 where id = $1', [id, amount]);
  });
}

export async function signUp(email) {
  await inTransaction(async (client) => {
    await client.query('insert into customer (email) values ($1)', [email]);
    await client.query('insert into outbox (email) values ($1)', [email]);
  });
}

export async function claimJob() {
  const { rows } = await pool.query(`
    update job set status = 'running'
    where id = (select id from job where status = 'waiting' order by id limit 1 for update skip locked)
    returning id`);
  return rows[0];
}

export async function enrol(courseId) {
  return inTransaction(async (client) => {
    const course = await client.query('select capacity from course where id = $1 for update', [courseId]);
    const taken = await client.query('select count(*)::int from enrolment where course_id = $1', [courseId]);
    if (taken.rows[0].count >= course.rows[0].capacity) return false;
    await client.query('insert into enrolment (course_id) values ($1)', [courseId]);
    return true;
  });
}
