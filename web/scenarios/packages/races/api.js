// Serves the functions that web/docs/patterns.md quotes. The argument names their module, such as prisma/fixed.
import { createServer } from 'node:http';
import { pool } from './pg/db.js';

const code = await import(`./${process.argv[2]}.js`);
const shiftOf = (doctor) => Math.ceil(doctor / 2);

const routes = {
  'POST withdraw': (id) => code.withdraw(id, 80),
  'POST book': (seat) => code.book(seat),
  'POST enrol': (id) => code.enrol(id),
  'POST deposit': (id) => code.deposit(id, 5),
  'POST interest': (id) => code.addInterest(id),
  'POST off-call': (id) => code.goOffCall(id, shiftOf(id)),
  'POST leave': (id) => code.takeLeave(id, shiftOf(id)),
  'POST transfer': (id) => code.transfer(id, id % 2 === 1 ? id + 1 : id - 1, 10),
  'POST buy': (id) => code.buy(id, 30),
  'POST top-up': (id, headers) => code.topUp(headers['idempotency-key'], id, 20),
  'POST sign-up': (id) => code.signUp(`customer${id}@example.com`),
  'POST jobs': async (id) => void (await pool.query('insert into job values ($1)', [id])),
  'PUT price': (id) => code.setPrice(id, 12),
  'GET price': async (id) => ({ price: await code.getPrice(id) }),
};

const rowsOf = async (table) => (await pool.query(`select * from ${table} order by 1`)).rows;

createServer(async ({ method, url, headers }, response) => {
  const [, name, id] = url.split('/');
  try {
    const result = await (id ? routes[`${method} ${name}`](Number(id), headers) : rowsOf(name));
    response.writeHead(result === false ? 409 : 200).end(method === 'GET' ? JSON.stringify(result) : '');
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(80);
