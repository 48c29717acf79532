// Known anomalies of Redis, each with its usual fix, and with the page of the manual that describes it. See postgres.js for the form.
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';

export const connect = () => new Redis(process.env.REDIS_URL);

export const reset = (db) => db.flushall();

const releaseIfHeld = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end`;

export const anomalies = {
  // "Transactions", under "Optimistic locking using check-and-set".
  'GET and SET lose an increment': {
    async act(db, { memory, isFixed }) {
      memory.added = (memory.added ?? 0) + 1;
      await (isFixed ? db.incr('count') : db.set('count', Number(await db.get('count')) + 1));
    },
    count: async (db, { added }) => added - Number(await db.get('count')),
  },

  // SET, under "Patterns": the lock has expired, and another client has taken it.
  "DEL releases another client's lock": {
    async act(db, { client, isFixed }) {
      while (!(await db.set('lock', client, 'PX', 3, 'NX'))) await sleep(1);
      await sleep(Math.random() * 6);
      const release = isFixed ? ['eval', releaseIfHeld, 1, 'lock', client] : ['del', 'lock'];
      const [[, holder], [, deleted]] = await db.multi([['get', 'lock'], release]).exec();
      return deleted === 1 && holder !== String(client);
    },
  },

  // INCR, under "Pattern: Rate limiter 2": the key expires between the two commands.
  'a counter loses its expiry': {
    async act(db, { isFixed }) {
      if (isFixed)
        await db.multi().set('calls', 0, 'PX', 2, 'NX').incr('calls').pexpire('calls', 2, 'NX').exec();
      else if (!(await db.set('calls', 1, 'PX', 2, 'NX'))) await db.incr('calls');
      return (await db.pttl('calls')) === -1 && (await db.del('calls')) === 1;
    },
  },

  // SCAN, under "Scan guarantees": the table shrinks during the iteration.
  'SCAN returns a member twice': {
    async act(db, { client, isFixed }) {
      const key = `set ${client}`;
      const members = Array.from({ length: 600 }, () => String(Math.random()));
      await db.multi().del(key).sadd(key, members).exec();
      let [cursor, found] = await db.sscan(key, 0, 'COUNT', 100);
      await db.srem(key, members.slice(50));
      // Each lookup moves a bucket to the smaller table.
      await db.smismember(key, members);
      while (cursor !== '0') {
        const [next, more] = await db.sscan(key, cursor, 'COUNT', 100);
        [cursor, found] = [next, isFixed ? [...new Set([...found, ...more])] : [...found, ...more]];
      }
      return new Set(found).size < found.length;
    },
  },
};
