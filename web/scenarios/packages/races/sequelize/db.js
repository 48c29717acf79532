import { DataTypes, Sequelize } from 'sequelize';

const { BOOLEAN, INTEGER, TEXT } = DataTypes;

export const sequelize = new Sequelize('postgres://postgres@db/postgres', {
  logging: false,
  define: { freezeTableName: true, timestamps: false, underscored: true },
});
export const Account = sequelize.define('account', { balance: INTEGER });
export const Booking = sequelize.define('booking', { seat: { type: INTEGER, primaryKey: true } });
export const Doctor = sequelize.define('doctor', { shift: INTEGER, onCall: BOOLEAN });
export const Purchase = sequelize.define('purchase', { amount: INTEGER });
export const Job = sequelize.define('job', { status: TEXT });
export const Payment = sequelize.define('payment', { key: { type: TEXT, primaryKey: true } });
export const Customer = sequelize.define('customer', { email: { type: TEXT, primaryKey: true } });
export const Outbox = sequelize.define('outbox', { email: TEXT });
