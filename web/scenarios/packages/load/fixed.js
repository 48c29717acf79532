import { inTransaction } from '../races/pg/db.js';

export async function addNote(text) {
  await inTransaction(async (client) => {
    await client.query('insert into note (text) values ($1)', [text]);
    await audit(client, 'note added');
  });
}

async function audit(client, what) {
  await client.query('insert into audit values ($1)', [what]);
}

export function join(team) {
  return inTransaction(async (client) => {
    await client.query('select from team where id = $1 for update', [team]);
    const { rowCount } = await client.query(
      `insert into member (team) select id from team
       where id = $1 and seats > (select count(*) from member where team = $1)`,
      [team],
    );
    return rowCount === 1 ? 201 : 409;
  });
}

let running = 0;

export async function limited(work) {
  if (running >= 4) return 429;
  running += 1;
  try {
    return await work();
  } finally {
    running -= 1;
  }
}

export async function migrate() {
  await inTransaction(async (client) => {
    await client.query("select pg_advisory_xact_lock(hashtext('migrations'))");
    const { rowCount } = await client.query("select from migration where name = 'bonus'");
    if (rowCount > 0) return;
    await client.query('update account set balance = balance + 10');
    await client.query("insert into migration values ('bonus')");
  });
}
