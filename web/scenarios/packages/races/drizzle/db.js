import { drizzle } from 'drizzle-orm/node-postgres';
import { boolean, integer, pgTable, text } from 'drizzle-orm/pg-core';

export const db = drizzle('postgres://postgres@db/postgres');
export const accounts = pgTable('account', { id: integer(), balance: integer() });
export const bookings = pgTable('booking', { seat: integer() });
export const doctors = pgTable('doctor', { id: integer(), shift: integer(), onCall: boolean('on_call') });
export const purchases = pgTable('purchase', { amount: integer() });
export const jobs = pgTable('job', { id: integer(), status: text() });
export const payments = pgTable('payment', { key: text() });
export const customers = pgTable('customer', { email: text() });
export const outbox = pgTable('outbox', { email: text() });
