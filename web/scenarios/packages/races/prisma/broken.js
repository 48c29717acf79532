import { sendWelcome } from '../mail.js';
import { prisma } from './db.js';

export async function withdraw(id, amount) {
  const account = await prisma.account.findUnique({ where: { id } });
  if (account.balance < amount) return false;
  await prisma.account.update({ where: { id }, data: { balance: { decrement: amount } } });
  return true;
}

export async function book(seat) {
  if (await prisma.booking.findUnique({ where: { seat } })) return false;
  await prisma.booking.create({ data: { seat } });
  return true;
}

export async function deposit(id, amount) {
  const account = await prisma.account.findUnique({ where: { id } });
  await prisma.account.update({ where: { id }, data: { balance: account.balance + amount } });
}

export async function addInterest(id) {
  await prisma.$transaction(async (tx) => {
    const [account] = await tx.$queryRaw`select balance from account where id = ${id}`;
    await tx.account.update({ where: { id }, data: { balance: Math.round(account.balance * 1.1) } });
  });
}

export async function goOffCall(id, shift) {
  return prisma.$transaction(async (tx) => {
    const onCall = await tx.$queryRaw`
      select id from doctor where shift = ${shift} and on_call`;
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
  return prisma.$transaction(work, { isolationLevel: 'Serializable' });
}

export async function transfer(from, to, amount) {
  await prisma.$transaction(async (tx) => {
    await tx.account.update({ where: { id: from }, data: { balance: { decrement: amount } } });
    await tx.account.update({ where: { id: to }, data: { balance: { increment: amount } } });
  });
}

export async function buy(id, amount) {
  await prisma.account.update({ where: { id }, data: { balance: { decrement: amount } } });
  await prisma.purchase.create({ data: { amount } });
}

export async function topUp(_key, id, amount) {
  await prisma.account.update({ where: { id }, data: { balance: { increment: amount } } });
}

export async function signUp(email) {
  await prisma.customer.create({ data: { email } });
  await sendWelcome(email);
}

export async function claimJob() {
  return prisma.$transaction(async (tx) => {
    const [job] = await tx.$queryRaw`
      select id from job where status = 'waiting' order by id limit 1`;
    if (job) await tx.job.update({ where: { id: job.id }, data: { status: 'running' } });
    return job;
  });
}
