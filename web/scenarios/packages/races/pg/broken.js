import { sendWelcome } from '../mail.js';
import { inTransaction, pool } from './db.js';

export async function withdraw(id, amount) {
  const { rows } = await pool.query('select balance from account where id = $1', [id]);
  if (rows[0].balance < amount) return false;
  await pool.query('update account set balance = balance - $2 where id = $1', [id, amount]);
  return true;
}

export async function book(seat) {
  const { rows } = await pool.query('select seat from booking where seat = $1', [seat]);
  if (rows.length > 0) return false;
  await pool.query('insert into booking (seat) values ($1)', [seat]);
  return true;
}

export async function deposit(id, amount) {
  const { rows } = await pool.query('select balance from account where id = $1', [id]);
  await pool.query('update account set balance = $2 where id = $1', [id, rows[0].balance + amount]);
}

export async function addInterest(id) {
  await inTransaction(async (client) => {
    const { rows } = await client.query('select balance from account where id = $1', [id]);
    const balance = Math.round(rows[0].balance * 1.1);
    await client.query('update account set balance = $2 where id = $1', [id, balance]);
  });
}

export async function goOffCall(id, shift) {
  return inTransaction(async (client) => {
    const { rows } = await client.query('select id from doctor where shift = $1 and on_call', [shift]);
    if (rows.length < 2) return false;
    await client.query('update doctor set on_call = false where id = $1', [id]);
    return true;
  });
}

export async function takeLeave(id, shift) {
  return inTransaction(async (client) => {
    await client.query('set transaction isolation level serializable');
    const { rows } = await client.query('select id from doctor where shift = $1 and on_call', [shift]);
    if (rows.length < 2) return false;
    await client.query('update doctor set on_call = false where id = $1', [id]);
    return true;
  });
}

export async function transfer(from, to, amount) {
  await inTransaction(async (client) => {
    await client.query('update account set balance = balance - $2 where id = $1', [from, amount]);
    await client.query('update account set balance = balance + $2 where id = $1', [to, amount]);
  });
}

export async function buy(id, amount) {
  await pool.query('update account set balance = balance - $2 where id = $1', [id, amount]);
  await pool.query('insert into purchase (amount) values ($1)', [amount]);
}

export async function topUp(_key, id, amount) {
  await pool.query('update account set balance = balance + $2 where id = $1', [id, amount]);
}

export async function signUp(email) {
  await pool.query('insert into customer (email) values ($1)', [email]);
  await sendWelcome(email);
}

export async function claimJob() {
  const { rows } = await pool.query("select id from job where status = 'waiting' order by id limit 1");
  if (rows[0]) await pool.query("update job set status = 'running' where id = $1", [rows[0].id]);
  return rows[0];
}
