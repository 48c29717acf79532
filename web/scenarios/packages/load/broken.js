import { inTransaction, pool } from '../races/pg/db.js';

export async function addNote(text) {
  await inTransaction(async (client) => {
    await client.query('insert into note (text) values ($1)', [text]);
    await audit('note added');
  });
}

async function audit(what) {
  await pool.query('insert into audit values ($1)', [what]);
}

export async function join(team) {
  const { rowCount } = await pool.query(
    `insert into member (team) select id from team
     where id = $1 and seats > (select count(*) from member where team = $1)`,
    [team],
  );
  return rowCount === 1 ? 201 : 409;
}

let running = 0;

export async function limited(work) {
  running += 1;
  if (running > 4) return 429;
  try {
    return await work();
  } finally {
    running -= 1;
  }
}

export async function migrate() {
  await inTransaction(async (client) => {
    const { rowCount } = await client.query("select from migration where name = 'bonus'");
    if (rowCount > 0) return;
    await client.query('update account set balance = balance + 10');
    await client.query("insert into migration values ('bonus')");
  });
}
