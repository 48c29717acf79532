import { sendWelcome } from '../mail.js';
import { Account, Booking, Customer, Doctor, dataSource, Job, Purchase } from './db.js';

export async function withdraw(id, amount) {
  const account = await dataSource.manager.findOneBy(Account, { id });
  if (account.balance < amount) return false;
  await dataSource.manager.decrement(Account, { id }, 'balance', amount);
  return true;
}

export async function book(seat) {
  if (await dataSource.manager.existsBy(Booking, { seat })) return false;
  await dataSource.manager.insert(Booking, { seat });
  return true;
}

export async function deposit(id, amount) {
  const account = await dataSource.manager.findOneBy(Account, { id });
  account.balance += amount;
  await dataSource.manager.save(Account, account);
}

export async function addInterest(id) {
  await dataSource.transaction(async (manager) => {
    const account = await manager.findOne(Account, { where: { id } });
    await manager.update(Account, { id }, { balance: Math.round(account.balance * 1.1) });
  });
}

export async function goOffCall(id, shift) {
  return dataSource.transaction(async (manager) => {
    const onCall = await manager.find(Doctor, { where: { shift, onCall: true } });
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
  return dataSource.transaction('SERIALIZABLE', work);
}

export async function transfer(from, to, amount) {
  await dataSource.transaction(async (manager) => {
    await manager.decrement(Account, { id: from }, 'balance', amount);
    await manager.increment(Account, { id: to }, 'balance', amount);
  });
}

export async function buy(id, amount) {
  await dataSource.manager.decrement(Account, { id }, 'balance', amount);
  await dataSource.manager.insert(Purchase, { amount });
}

export async function topUp(_key, id, amount) {
  await dataSource.manager.increment(Account, { id }, 'balance', amount);
}

export async function signUp(email) {
  await dataSource.manager.insert(Customer, { email });
  await sendWelcome(email);
}

export async function claimJob() {
  return dataSource.transaction(async (manager) => {
    const job = await manager.findOne(Job, { where: { status: 'waiting' }, order: { id: 'ASC' } });
    if (job) await manager.update(Job, { id: job.id }, { status: 'running' });
    return job;
  });
}
