/** What a report says about the inside of a store. */

import { expect, test } from 'vitest';
import { command, publish, push, report } from './store-events.ts';

test('shows the expiry of a key that a statement uses and what a script wrote, but no attempt twice', () => {
  const lock = { reads: ['cache/lock'], writes: ['cache/lock'] };
  const scriptWrites = ['SET lock a', 'PEXPIRE lock 100'].map((text) => ({ text, keys: ['lock'] }));
  const refused = command('app2', 'SET lock b NX', 'nil', { ...lock, isIneffective: true });
  expect(
    report([
      [1, command('app1', 'SET lock a PX 100 NX', 'OK', lock)],
      [10, refused],
      [20, refused],
      [50, { type: 'expiry', host: 'cache', key: 'other' }],
      [101, { type: 'expiry', host: 'cache', key: 'lock' }],
      [200, command('app1', 'EVALSHA f0 1 lock', 'NOSCRIPT', { isError: true, errorCode: 'NOSCRIPT' })],
      [201, command('app1', 'EVAL … 1 lock', '1', { ...lock, scriptWrites, sendsScript: true })],
    ]),
  ).toMatchInlineSnapshot(`
    "
              A: background                               │ B: background
              app1 → cache#1                              │ app2 → cache#2
      0.001s  SET lock a PX 100 NX → OK                   │
      0.020s                                              │ SET lock b NX → nil
      0.101s  cache: the key lock expired
      0.201s  EVAL … 1 lock → 1                           │
                ↳ the script ran SET lock a               │
                ↳ then PEXPIRE lock 100                   │"
  `);
});

test('says where and when each message arrived, and who missed it', () => {
  expect(
    report([
      [1, publish('a', '0')],
      [10, publish('b', '2')],
      [10, push('sent', 'app2', 'b', 10)],
      [10, push('sent', 'app3', 'b', 10)],
      [11, push('received', 'app2', 'b', 10)],
      [15, push('received', 'app3', 'b', 10)],
      [20, push('sent', 'app2', 'c', 20)],
      [20, publish('c', '1')],
    ]),
  ).toMatchInlineSnapshot(`
    "
              A: background
              app1 → cache#1
      0.001s  PUBLISH news a → 0
                ↳ the message reached nobody: app2 and app3 were not subscribed at the time
      0.010s  PUBLISH news b → 2
      0.011s  a message on news reached app2 after 1 ms and app3 after 5 ms: b
      0.020s  PUBLISH news c → 1
                ↳ app3 was not subscribed at the time, and missed the message
      0.020s  a message on news was sent to app2, but had not arrived when the check failed: c"
  `);
});
