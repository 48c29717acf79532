import pg from 'pg';

export const pool = new pg.Pool({ host: 'db', user: 'postgres' });

export async function inTransaction(work) {
  const client = await pool.connect();
  let broken = false;
  const markBroken = () => {
    broken = true;
  };
  // Without a listener, losing the connection would crash the process.
  client.on('error', markBroken);
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    return result;
  } catch (error) {
    await client.query('rollback').catch(markBroken);
    throw error;
  } finally {
    client.off('error', markBroken);
    // Passing true closes the connection instead of returning it to the pool.
    client.release(broken);
  }
}
