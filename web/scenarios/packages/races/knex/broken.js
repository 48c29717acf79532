import { sendWelcome } from '../mail.js';
import { knex } from './db.js';

export async function withdraw(id, amount) {
  const account = await knex('account').where({ id }).first();
  if (account.balance < amount) return false;
  await knex('account').where({ id }).decrement('balance', amount);
  return true;
}

export async function book(seat) {
  if (await knex('booking').where({ seat }).first()) return false;
  await knex('booking').insert({ seat });
  return true;
}

export async function deposit(id, amount) {
  const account = await knex('account').where({ id }).first();
  await knex('account')
    .where({ id })
    .update({ balance: account.balance + amount });
}

export async function addInterest(id) {
  await knex.transaction(async (trx) => {
    const account = await trx('account').where({ id }).first();
    const balance = Math.round(account.balance * 1.1);
    await trx('account').where({ id }).update({ balance });
  });
}

export async function goOffCall(id, shift) {
  return knex.transaction(async (trx) => {
    const onCall = await trx('doctor').where({ shift, on_call: true });
    if (onCall.length < 2) return false;
    await trx('doctor').where({ id }).update({ on_call: false });
    return true;
  });
}

export async function takeLeave(id, shift) {
  const work = async (trx) => {
    const onCall = await trx('doctor').where({ shift, on_call: true });
    if (onCall.length < 2) return false;
    await trx('doctor').where({ id }).update({ on_call: false });
    return true;
  };
  return knex.transaction(work, { isolationLevel: 'serializable' });
}

export async function transfer(from, to, amount) {
  await knex.transaction(async (trx) => {
    await trx('account').where({ id: from }).decrement('balance', amount);
    await trx('account').where({ id: to }).increment('balance', amount);
  });
}

export async function buy(id, amount) {
  await knex('account').where({ id }).decrement('balance', amount);
  await knex('purchase').insert({ amount });
}

export async function topUp(_key, id, amount) {
  await knex('account').where({ id }).increment('balance', amount);
}

export async function signUp(email) {
  await knex('customer').insert({ email });
  await sendWelcome(email);
}

export async function claimJob() {
  return knex.transaction(async (trx) => {
    const job = await trx('job').where({ status: 'waiting' }).orderBy('id').first();
    if (job) await trx('job').where({ id: job.id }).update({ status: 'running' });
    return job;
  });
}
