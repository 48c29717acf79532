// A migration program as projects have them: it reads its files, and finds the database in its environment.
import { readFile } from 'node:fs/promises';
import pg from 'pg';

const client = new pg.Client({ connectionString: process.env.DATABASE_URL });
await client.connect();
await client.query(await readFile(new URL(process.argv[2] ?? 'schema.sql', import.meta.url), 'utf8'));
await client.query('create table migration as select gen_random_uuid() as id, current_user as by');
await client.end();
console.log('migrated');
