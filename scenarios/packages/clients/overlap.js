// Six connections try to book one seat, each with a single statement.
import pg from 'pg';

const pool = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres' });
await pool.query('create table booking ()');
await Promise.all(Array.from({ length: 6 }, () => pool.query('select pg_sleep(0.1)')));
const book = () => pool.query('insert into booking select where not exists (select from booking)');
await Promise.all(Array.from({ length: 6 }, book));
