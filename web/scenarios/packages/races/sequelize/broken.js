import { sendWelcome } from '../mail.js';
import { Account, Booking, Customer, Doctor, Job, Purchase, sequelize } from './db.js';

export async function withdraw(id, amount) {
  const account = await Account.findByPk(id);
  if (account.balance < amount) return false;
  await account.decrement({ balance: amount });
  return true;
}

export async function book(seat) {
  if (await Booking.findByPk(seat)) return false;
  await Booking.create({ seat });
  return true;
}

export async function deposit(id, amount) {
  const account = await Account.findByPk(id);
  account.balance += amount;
  await account.save();
}

export async function addInterest(id) {
  await sequelize.transaction(async (transaction) => {
    const account = await Account.findByPk(id, { transaction });
    await account.update({ balance: Math.round(account.balance * 1.1) }, { transaction });
  });
}

export async function goOffCall(id, shift) {
  return sequelize.transaction(async (transaction) => {
    const onCall = await Doctor.findAll({ where: { shift, onCall: true }, transaction });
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
  return sequelize.transaction({ isolationLevel: 'SERIALIZABLE' }, work);
}

export async function transfer(from, to, amount) {
  await sequelize.transaction(async (transaction) => {
    await Account.decrement({ balance: amount }, { where: { id: from }, transaction });
    await Account.increment({ balance: amount }, { where: { id: to }, transaction });
  });
}

export async function buy(id, amount) {
  await Account.decrement({ balance: amount }, { where: { id } });
  await Purchase.create({ amount });
}

export async function topUp(_key, id, amount) {
  await Account.increment({ balance: amount }, { where: { id } });
}

export async function signUp(email) {
  await Customer.create({ email });
  await sendWelcome(email);
}

export async function claimJob() {
  return sequelize.transaction(async (transaction) => {
    const job = await Job.findOne({ where: { status: 'waiting' }, order: ['id'], transaction });
    return job?.update({ status: 'running' }, { transaction });
  });
}
