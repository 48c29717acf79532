import { and, eq, gte, inArray, sql } from 'drizzle-orm';
import { retryIf } from '../retry.js';
import { accounts, bookings, customers, db, doctors, jobs, outbox, payments, purchases } from './db.js';

export async function withdraw(id, amount) {
  const updated = await db
    .update(accounts)
    .set({ balance: sql`${accounts.balance} - ${amount}` })
    .where(and(eq(accounts.id, id), gte(accounts.balance, amount)))
    .returning();
  return updated.length === 1;
}

export async function book(seat) {
  const inserted = await db.insert(bookings).values({ seat }).onConflictDoNothing().returning();
  return inserted.length === 1;
}

export async function deposit(id, amount) {
  await db
    .update(accounts)
    .set({ balance: sql`${accounts.balance} + ${amount}` })
    .where(eq(accounts.id, id));
}

export async function addInterest(id) {
  await db.transaction(async (tx) => {
    const [account] = await tx.select().from(accounts).where(eq(accounts.id, id)).for('update');
    const balance = Math.round(account.balance * 1.1);
    await tx.update(accounts).set({ balance }).where(eq(accounts.id, id));
  });
}

export async function goOffCall(id, shift) {
  return db.transaction(async (tx) => {
    const onCall = await tx
      .select()
      .from(doctors)
      .where(and(eq(doctors.shift, shift), eq(doctors.onCall, true)))
      .orderBy(doctors.id)
      .for('update');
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
  const isConflict = (error) => error.cause?.code === '40001';
  return retryIf(isConflict, () => db.transaction(work, { isolationLevel: 'serializable' }));
}

export async function transfer(from, to, amount) {
  await db.transaction(async (tx) => {
    await tx
      .select()
      .from(accounts)
      .where(inArray(accounts.id, [from, to]))
      .orderBy(accounts.id)
      .for('update');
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
  await db.transaction(async (tx) => {
    await tx
      .update(accounts)
      .set({ balance: sql`${accounts.balance} - ${amount}` })
      .where(eq(accounts.id, id));
    await tx.insert(purchases).values({ amount });
  });
}

export async function topUp(key, id, amount) {
  await db.transaction(async (tx) => {
    const inserted = await tx.insert(payments).values({ key }).onConflictDoNothing().returning();
    if (inserted.length === 0) return;
    await tx
      .update(accounts)
      .set({ balance: sql`${accounts.balance} + ${amount}` })
      .where(eq(accounts.id, id));
  });
}

export async function signUp(email) {
  await db.transaction(async (tx) => {
    await tx.insert(customers).values({ email });
    await tx.insert(outbox).values({ email });
  });
}

export async function claimJob() {
  return db.transaction(async (tx) => {
    const [job] = await tx
      .select()
      .from(jobs)
      .where(eq(jobs.status, 'waiting'))
      .orderBy(jobs.id)
      .limit(1)
      .for('update', { skipLocked: true });
    if (job) await tx.update(jobs).set({ status: 'running' }).where(eq(jobs.id, job.id));
    return job;
  });
}
