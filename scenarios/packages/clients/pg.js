import pg from 'pg';
import { exercise, url } from './deposits.js';

const pool = new pg.Pool({ connectionString: url });

await exercise({
  async deposit(amount, beforeCommit) {
    const client = await pool.connect();
    try {
      await client.query('begin');
      const { rows } = await client.query('select balance from account where id = 1 for update');
      await client.query('update account set balance = $1 where id = 1', [rows[0].balance + amount]);
      await beforeCommit();
      await client.query('commit');
    } catch (error) {
      await client.query('rollback');
      throw error;
    } finally {
      client.release();
    }
  },
  balance: async () => (await pool.query('select balance from account where id = 1')).rows[0].balance,
  open: (id) => pool.query('insert into account values ($1, 0)', [id]),
  close: () => pool.end(),
});
