/** What the code of entries may use, by name. A program only contains the pieces that it mentions. */
export const library: Readonly<Record<string, string>> = {
  randomUUID: `import { randomUUID } from 'node:crypto';`,
  hostname: `import { hostname } from 'node:os';`,
  sleep: `import { setTimeout as sleep } from 'node:timers/promises';`,
  sha: `import { createHash } from 'node:crypto';
    const sha = (input) => createHash('sha256').update(input).digest('hex').slice(0, 16);`,
  redis: `import Redis from 'ioredis';
    const redis = new Redis(process.env.REDIS_URL);`,
  orm: `import { DataTypes, Op, OptimisticLockError, Sequelize } from 'sequelize';
    const orm = new Sequelize(process.env.DATABASE_URL, { logging: false, define: { timestamps: false, freezeTableName: true } });`,
  callProvider: `async function callProvider(path, body, headers) {
      const response = await fetch(process.env.PROVIDER_URL + path, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...headers },
        body: JSON.stringify(body),
      });
      return response.json();
    }`,
  transaction: `async function transaction(work, isolation) {
      const client = await pool.connect();
      try {
        await client.query(isolation ? 'begin isolation level ' + isolation : 'begin');
        const result = await work(queriesOf(client));
        await client.query('commit');
        return result;
      } catch (error) {
        await client.query('rollback');
        throw error;
      } finally {
        client.release();
      }
    }`,
  asConflict: `function asConflict(error) {
      throw ['40001', '40P01', '55P03'].includes(error.code) ? new Conflict() : error;
    }`,
  retrying: `async function retrying(request, attempt) {
      for (; ; request.attempts++) {
        try {
          return await attempt();
        } catch (error) {
          if (!(error instanceof Conflict)) throw error;
        }
        await new Promise((resolve) => setTimeout(resolve, Math.random() * 10 * Math.min(request.attempts, 10)));
      }
    }`,
  mutex: `const queues = new Map();
    function mutex(key, work) {
      const result = (queues.get(key) ?? Promise.resolve()).then(work);
      queues.set(key, result.catch(() => {}));
      return result;
    }`,
};
