import { In, MoreThanOrEqual } from 'typeorm';
import { retryIf } from '../retry.js';
import { Account, Booking, Customer, Doctor, dataSource, Job, Outbox, Payment, Purchase } from './db.js';

export async function withdraw(id, amount) {
  const where = { id, balance: MoreThanOrEqual(amount) };
  const { affected } = await dataSource.manager.decrement(Account, where, 'balance', amount);
  return affected === 1;
}

export async function book(seat) {
  const insert = dataSource.createQueryBuilder().insert().into(Booking).values({ seat });
  const { raw } = await insert.orIgnore().returning('*').execute();
  return raw.length === 1;
}

export async function deposit(id, amount) {
  await dataSource.manager.increment(Account, { id }, 'balance', amount);
}

export async function addInterest(id) {
  await dataSource.transaction(async (manager) => {
    const account = await manager.findOne(Account, { where: { id }, lock: { mode: 'pessimistic_write' } });
    await manager.update(Account, { id }, { balance: Math.round(account.balance * 1.1) });
  });
}

export async function goOffCall(id, shift) {
  return dataSource.transaction(async (manager) => {
    const onCall = await manager.find(Doctor, {
      where: { shift, onCall: true },
      order: { id: 'ASC' },
      lock: { mode: 'pessimistic_write' },
    });
    if (onCall.length < 2) return false;
    await manager.update(Doctor, { id }, { onCall: false });
    return true;
  });
}

export async function takeLeave(id, shift) {
  const work = async (manager) => {
    if ((await manager.countBy(Doctor, { shift, onCall: true })) < 2) return false;
    await manager.update(Doctor, { id }, { onCall: false });
    return true;
  };
  const isConflict = (error) => error.driverError?.code === '40001';
  return retryIf(isConflict, () => dataSource.transaction('SERIALIZABLE', work));
}

export async function transfer(from, to, amount) {
  await dataSource.transaction(async (manager) => {
    await manager.find(Account, {
      where: { id: In([from, to]) },
      order: { id: 'ASC' },
      lock: { mode: 'pessimistic_write' },
    });
    await manager.decrement(Account, { id: from }, 'balance', amount);
    await manager.increment(Account, { id: to }, 'balance', amount);
  });
}

export async function buy(id, amount) {
  await dataSource.transaction(async (manager) => {
    await manager.decrement(Account, { id }, 'balance', amount);
    await manager.insert(Purchase, { amount });
  });
}

export async function topUp(key, id, amount) {
  await dataSource.transaction(async (manager) => {
    const insert = manager.createQueryBuilder().insert().into(Payment).values({ key });
    const { raw } = await insert.orIgnore().returning('*').execute();
    if (raw.length === 0) return;
    await manager.increment(Account, { id }, 'balance', amount);
  });
}

export async function signUp(email) {
  await dataSource.transaction(async (manager) => {
    await manager.insert(Customer, { email });
    await manager.insert(Outbox, { email });
  });
}

export async function claimJob() {
  return dataSource.transaction(async (manager) => {
    const job = await manager.findOne(Job, {
      where: { status: 'waiting' },
      order: { id: 'ASC' },
      lock: { mode: 'pessimistic_write', onLocked: 'skip_locked' },
    });
    if (job) await manager.update(Job, { id: job.id }, { status: 'running' });
    return job;
  });
}
