// A lease of one second in Redis, which its holder renews and also watches by its own clock. The argument names a defect.
import { randomUUID } from 'node:crypto';
import Redis from 'ioredis';

const [defect] = process.argv.slice(2);
const leaseMs = 1000;
const redis = new Redis('redis://redis').on('error', () => {});
const take = `if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ${leaseMs}) then return redis.call('INCR', 'token') end`;
const ifOwner = (key, owner, command) =>
  redis.eval(
    `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(${command}) end`,
    1,
    key,
    owner,
  );

export async function acquire(key, lost) {
  const owner = randomUUID();
  let untilMs = performance.now() + leaseMs;
  const token = await redis.eval(take, 1, key, owner);
  if (!token || performance.now() > untilMs) return false;
  const renew = () =>
    defect === 'blind renewal'
      ? redis.pexpire(key, leaseMs)
      : ifOwner(key, owner, `'PEXPIRE', KEYS[1], ${leaseMs}`);
  const timer = setInterval(async () => {
    const nowMs = performance.now();
    if (nowMs < untilMs && (await renew().catch(() => 0))) untilMs = nowMs + leaseMs;
    else lost();
  }, leaseMs / 3);
  return { owner, timer, fencingToken: defect === 'token from the clock' ? Date.now() : token };
}

export function release(key, { owner, timer }) {
  clearInterval(timer);
  return ifOwner(key, owner, "'DEL', KEYS[1]");
}
