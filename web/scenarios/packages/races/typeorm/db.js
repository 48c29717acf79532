import { DataSource, EntitySchema } from 'typeorm';

const entity = (name, columns) => new EntitySchema({ name, columns });
const [int, text] = [{ type: 'int' }, { type: 'text' }];
const id = { ...int, primary: true, generated: true };

export const Account = entity('account', { id, balance: int });
export const Booking = entity('booking', { seat: { ...int, primary: true } });
export const Doctor = entity('doctor', { id, shift: int, onCall: { type: 'boolean', name: 'on_call' } });
export const Purchase = entity('purchase', { id, amount: int });
export const Job = entity('job', { id, status: text });
export const Payment = entity('payment', { key: { ...text, primary: true } });
export const Customer = entity('customer', { email: { ...text, primary: true } });
export const Outbox = entity('outbox', { id, email: text });

export const dataSource = await new DataSource({
  type: 'postgres',
  url: 'postgres://postgres@db/postgres',
  entities: [Account, Booking, Doctor, Purchase, Job, Payment, Customer, Outbox],
}).initialize();
