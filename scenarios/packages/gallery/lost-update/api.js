// Counts likes. At READ COMMITTED, two transactions can read the same number, and the second overwrites what the first has added.
// The fix locks the row when it is read.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import postgres from 'postgres';

const isFixed = process.argv.includes('fixed');
const sql = postgres('postgres://postgres@db/postgres');

const add = (more) =>
  sql.begin(async (tx) => {
    const [{ likes }] = await tx`select likes from post where id = 1 ${isFixed ? tx`for update` : tx``}`;
    await tx`update post set likes = ${likes + more} where id = 1`;
  });

createServer(async (request, response) => {
  if (request.method === 'POST') await add(Number(await text(request)));
  const [{ likes }] = await sql`select likes from post where id = 1`;
  response.end(String(likes));
}).listen(8080);
