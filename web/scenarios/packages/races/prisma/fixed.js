import { retryIf } from '../retry.js';
import { prisma } from './db.js';

export async function withdraw(id, amount) {
  const { count } = await prisma.account.updateMany({
    where: { id, balance: { gte: amount } },
    data: { balance: { decrement: amount } },
  });
  return count === 1;
}

export async function book(seat) {
  const { count } = await prisma.booking.createMany({ data: [{ seat }], skipDuplicates: true });
  return count === 1;
}

export async function deposit(id, amount) {
  await prisma.account.update({ where: { id }, data: { balance: { increment: amount } } });
}

export async function addInterest(id) {
  await prisma.$transaction(async (tx) => {
    const [account] = await tx.$queryRaw`select balance from account where id = ${id} for update`;
    await tx.account.update({ where: { id }, data: { balance: Math.round(account.balance * 1.1) } });
  });
}

export async function goOffCall(id, shift) {
  return prisma.$transaction(async (tx) => {
    const onCall = await tx.$queryRaw`
      select id from doctor where shift = ${shift} and on_call order by id for update`;
    if (onCall.length < 2) return false;
    await tx.doctor.update({ where: { id }, data: { onCall: false } });
    return true;
  });
}

export async function takeLeave(id, shift) {
  const work = async (tx) => {
    if ((await tx.doctor.count({ where: { shift, onCall: true } })) < 2) return false;
    await tx.doctor.update({ where: { id }, data: { onCall: false } });
    return true;
  };
  const isConflict = (error) => error.code === 'P2034' || error.cause?.originalCode === '40001';
  return retryIf(isConflict, () => prisma.$transaction(work, { isolationLevel: 'Serializable' }));
}

export async function transfer(from, to, amount) {
  await prisma.$transaction(async (tx) => {
    await tx.$queryRaw`select id from account where id in (${from}, ${to}) order by id for update`;
    await tx.account.update({ where: { id: from }, data: { balance: { decrement: amount } } });
    await tx.account.update({ where: { id: to }, data: { balance: { increment: amount } } });
  });
}

export async function buy(id, amount) {
  await prisma.$transaction(async (tx) => {
    await tx.account.update({ where: { id }, data: { balance: { decrement: amount } } });
    await tx.purchase.create({ data: { amount } });
  });
}

export async function topUp(key, id, amount) {
  await prisma.$transaction(async (tx) => {
    const { count } = await tx.payment.createMany({ data: [{ key }], skipDuplicates: true });
    if (count === 0) return;
    await tx.account.update({ where: { id }, data: { balance: { increment: amount } } });
  });
}

export async function signUp(email) {
  await prisma.$transaction(async (tx) => {
    await tx.customer.create({ data: { email } });
    await tx.outbox.create({ data: { email } });
  });
}

export async function claimJob() {
  return prisma.$transaction(async (tx) => {
    const [job] = await tx.$queryRaw`
      select id from job where status = 'waiting' order by id limit 1 for update skip locked`;
    if (job) await tx.job.update({ where: { id: job.id }, data: { status: 'running' } });
    return job;
  });
}
