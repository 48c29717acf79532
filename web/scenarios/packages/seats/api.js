// Books seats with Express and Postgres. The argument says how a booking is protected: not at all, by a row lock, or by isolation.
import express from 'express';
import pg from 'pg';

const protection = process.argv[2];
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));

async function book(db, show, guest) {
  await db.query(protection === 'serializable' ? 'begin isolation level serializable' : 'begin');
  const lock = protection === 'lock' ? ' for update' : '';
  const { rows: shows } = await db.query(`select seats from show where id = $1${lock}`, [show]);
  const { rows: taken } = await db.query('select count(*) from booking where show_id = $1', [show]);
  const insert = 'insert into booking (show_id, guest) values ($1, $2) returning *';
  const booked = taken[0].count < shows[0].seats ? await db.query(insert, [show, guest]) : undefined;
  await db.query('commit');
  return booked?.rows[0];
}

const app = express().use(express.json());

app.post('/shows', async (request, response) => {
  const { rows } = await pool.query('insert into show (seats) values ($1) returning *', [request.body.seats]);
  response.status(201).json(rows[0]);
});

app.post('/shows/:show/bookings', async (request, response) => {
  const db = await pool.connect();
  try {
    const booking = await book(db, request.params.show, request.body.guest);
    db.release();
    response.status(booking ? 201 : 409).json(booking ?? { error: 'sold out' });
  } catch (error) {
    db.release(error);
    response.status(error.code === '40001' ? 409 : 500).json({ error: 'please try again' });
  }
});

app.delete('/bookings/:id', async (request, response) => {
  const { rowCount } = await pool.query('delete from booking where id = $1', [request.params.id]);
  response.sendStatus(rowCount === 1 ? 204 : 404);
});

app.get('/bookings', async (_, response) => {
  response.json((await pool.query('select * from booking order by created_at')).rows);
});

app.listen(8080);
