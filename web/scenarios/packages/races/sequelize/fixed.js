import { literal, Op, UniqueConstraintError } from 'sequelize';
import { retryIf } from '../retry.js';
import { Account, Booking, Customer, Doctor, Job, Outbox, Payment, Purchase, sequelize } from './db.js';

export async function withdraw(id, amount) {
  const [count] = await Account.update(
    { balance: literal(`balance - ${sequelize.escape(amount)}`) },
    { where: { id, balance: { [Op.gte]: amount } } },
  );
  return count === 1;
}

export async function book(seat) {
  try {
    await Booking.create({ seat });
    return true;
  } catch (error) {
    if (error instanceof UniqueConstraintError) return false;
    throw error;
  }
}

export async function deposit(id, amount) {
  await Account.increment({ balance: amount }, { where: { id } });
}

export async function addInterest(id) {
  await sequelize.transaction(async (transaction) => {
    const account = await Account.findByPk(id, { lock: true, transaction });
    await account.update({ balance: Math.round(account.balance * 1.1) }, { transaction });
  });
}

export async function goOffCall(id, shift) {
  return sequelize.transaction(async (transaction) => {
    const onCall = await Doctor.findAll({
      where: { shift, onCall: true },
      order: ['id'],
      lock: true,
      transaction,
    });
    if (onCall.length < 2) return false;
    await Doctor.update({ onCall: false }, { where: { id }, transaction });
    return true;
  });
}

export async function takeLeave(id, shift) {
  const work = async (transaction) => {
    if ((await Doctor.count({ where: { shift, onCall: true }, transaction })) < 2) return false;
    await Doctor.update({ onCall: false }, { where: { id }, transaction });
    return true;
  };
  const isConflict = (error) => error.parent?.code === '40001';
  return retryIf(isConflict, () => sequelize.transaction({ isolationLevel: 'SERIALIZABLE' }, work));
}

export async function transfer(from, to, amount) {
  await sequelize.transaction(async (transaction) => {
    await Account.findAll({ where: { id: [from, to] }, order: ['id'], lock: true, transaction });
    await Account.decrement({ balance: amount }, { where: { id: from }, transaction });
    await Account.increment({ balance: amount }, { where: { id: to }, transaction });
  });
}

export async function buy(id, amount) {
  await sequelize.transaction(async (transaction) => {
    await Account.decrement({ balance: amount }, { where: { id }, transaction });
    await Purchase.create({ amount }, { transaction });
  });
}

export async function topUp(key, id, amount) {
  await sequelize.transaction(async (transaction) => {
    const [, created] = await Payment.findOrCreate({ where: { key }, transaction });
    if (!created) return;
    await Account.increment({ balance: amount }, { where: { id }, transaction });
  });
}

export async function signUp(email) {
  await sequelize.transaction(async (transaction) => {
    await Customer.create({ email }, { transaction });
    await Outbox.create({ email }, { transaction });
  });
}

export async function claimJob() {
  return sequelize.transaction(async (transaction) => {
    const job = await Job.findOne({
      where: { status: 'waiting' },
      order: ['id'],
      lock: true,
      skipLocked: true,
      transaction,
    });
    return job?.update({ status: 'running' }, { transaction });
  });
}
