// Creates its table when it starts, without a lock.
import { createServer } from 'node:http';
import { pool } from '../races/pg/db.js';

await pool.query('create table if not exists event (id serial primary key)');
createServer((_, response) => response.end()).listen(80);
