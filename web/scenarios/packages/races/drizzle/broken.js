import { and, eq, sql } from 'drizzle-orm';
import { sendWelcome } from '../mail.js';
import { accounts, bookings, customers, db, doctors, jobs, purchases } from './db.js';

export async function withdraw(id, amount) {
  const [account] = await db.select().from(accounts).where(eq(accounts.id, id));
  if (account.balance < amount) return false;
  await db
    .update(accounts)
    .set({ balance: sql`${accounts.balance} - ${amount}` })
    .where(eq(accounts.id, id));
  return true;
}

export async function book(seat) {
  if ((await db.$count(bookings, eq(bookings.seat, seat))) > 0) return false;
  await db.insert(bookings).values({ seat });
  return true;
}

export async function deposit(id, amount) {
  const [account] = await db.select().from(accounts).where(eq(accounts.id, id));
  await db
    .update(accounts)
    .set({ balance: account.balance + amount })
    .where(eq(accounts.id, id));
}

export async function addInterest(id) {
  await db.transaction(async (tx) => {
    const [account] = await tx.select().from(accounts).where(eq(accounts.id, id));
    const balance = Math.round(account.balance * 1.1);
    await tx.update(accounts).set({ balance }).where(eq(accounts.id, id));
  });
}

export async function goOffCall(id, shift) {
  return db.transaction(async (tx) => {
    const onCall = await tx
      .select()
      .from(doctors)
      .where(and(eq(doctors.shift, shift), eq(doctors.onCall, true)));
    if (onCall.length < 2) return false;
    await tx.update(doctors).set({ onCall: false }).where(eq(doctors.id, id));
    return true;
  });
}

export async function takeLeave(id, shift) {
  const work = async (tx) => {
    if ((await tx.$count(doctors, and(eq(doctors.shift, shift), eq(doctors.onCall, true)))) < 2) return false;
    await tx.update(doctors).set({ onCall: false }).where(eq(doctors.id, id));
    return true;
  };
  return db.transaction(work, { isolationLevel: 'serializable' });
}

export async function transfer(from, to, amount) {
  await db.transaction(async (tx) => {
    await tx
      .update(accounts)
      .set({ balance: sql`${accounts.balance} - ${amount}` })
      .where(eq(accounts.id, from));
    await tx
      .update(accounts)
      .set({ balance: sql`${accounts.balance} + ${amount}` })
      .where(eq(accounts.id, to));
  });
}

export async function buy(id, amount) {
  await db
    .update(accounts)
    .set({ balance: sql`${accounts.balance} - ${amount}` })
    .where(eq(accounts.id, id));
  await db.insert(purchases).values({ amount });
}

export async function topUp(_key, id, amount) {
  await db
    .update(accounts)
    .set({ balance: sql`${accounts.balance} + ${amount}` })
    .where(eq(accounts.id, id));
}

export async function signUp(email) {
  await db.insert(customers).values({ email });
  await sendWelcome(email);
}

export async function claimJob() {
  return db.transaction(async (tx) => {
    const [job] = await tx.select().from(jobs).where(eq(jobs.status, 'waiting')).orderBy(jobs.id).limit(1);
    if (job) await tx.update(jobs).set({ status: 'running' }).where(eq(jobs.id, job.id));
    return job;
  });
}
