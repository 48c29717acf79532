import { retryIf } from '../retry.js';
import { knex } from './db.js';

export async function withdraw(id, amount) {
  const count = await knex('account')
    .where({ id })
    .where('balance', '>=', amount)
    .decrement('balance', amount);
  return count === 1;
}

export async function book(seat) {
  const inserted = await knex('booking').insert({ seat }).onConflict('seat').ignore().returning('seat');
  return inserted.length === 1;
}

export async function deposit(id, amount) {
  await knex('account').where({ id }).increment('balance', amount);
}

export async function addInterest(id) {
  await knex.transaction(async (trx) => {
    const account = await trx('account').where({ id }).forUpdate().first();
    const balance = Math.round(account.balance * 1.1);
    await trx('account').where({ id }).update({ balance });
  });
}

export async function goOffCall(id, shift) {
  return knex.transaction(async (trx) => {
    const onCall = await trx('doctor').where({ shift, on_call: true }).orderBy('id').forUpdate();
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
  const isConflict = (error) => error.code === '40001';
  return retryIf(isConflict, () => knex.transaction(work, { isolationLevel: 'serializable' }));
}

export async function transfer(from, to, amount) {
  await knex.transaction(async (trx) => {
    await trx('account').whereIn('id', [from, to]).orderBy('id').forUpdate();
    await trx('account').where({ id: from }).decrement('balance', amount);
    await trx('account').where({ id: to }).increment('balance', amount);
  });
}

export async function buy(id, amount) {
  await knex.transaction(async (trx) => {
    await trx('account').where({ id }).decrement('balance', amount);
    await trx('purchase').insert({ amount });
  });
}

export async function topUp(key, id, amount) {
  await knex.transaction(async (trx) => {
    const inserted = await trx('payment').insert({ key }).onConflict('key').ignore().returning('key');
    if (inserted.length === 0) return;
    await trx('account').where({ id }).increment('balance', amount);
  });
}

export async function signUp(email) {
  await knex.transaction(async (trx) => {
    await trx('customer').insert({ email });
    await trx('outbox').insert({ email });
  });
}

export async function claimJob() {
  return knex.transaction(async (trx) => {
    const job = await trx('job').where({ status: 'waiting' }).orderBy('id').first().forUpdate().skipLocked();
    if (job) await trx('job').where({ id: job.id }).update({ status: 'running' });
    return job;
  });
}
