/** Connections that requests keep, and those on which they hang. */

import { describe, expect, test } from 'vitest';
import { counterexampleOf } from '../counterexample.ts';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { followed } from '../programs/process/followed.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const asking = (path: string, more: object = {}) =>
  followed({
    machines: { db: { service: 'postgres' }, api: inPackages('clients/loans.js') },
    workload: { clients: 1, rate: 10, requests: { ask: `GET http://api/${path}` } },
    duration: '500ms',
    recovery: '300ms',
    checks: ['connections-returned'],
    ...more,
  });

describe.skipIf(!hasPackages || !hasServers)(`a request (${withoutPackages}; ${withoutServers})`, () => {
  test.each([
    ['forgets', 'select 1'],
    ['returns-early', ''],
    ['never-commits', 'begin'],
  ])('that %s leaks connections', async (path, statement) => {
    const { outcome } = await (
      await asking(path, { checks: [{ 'connections-returned': { grace: '1ms' } }] })
    )();
    const message = expect.stringMatching(`GET /${path}.*${statement}`);
    expect(outcome.violations).toMatchObject([{ check: 'connections-returned', message }]);
  });

  test.each(['grows', 'listens', 'finishes-later', 'streams', 'calls-and-streams', 'starts-workers'])(
    'that %s does not',
    async (path) => {
      const { outcome, log } = await (await asking(path))();
      expect(log.length).toBeGreaterThan(2);
      expect(outcome.verdict).toBe('passed');
    },
  );

  test('that finishes later is not blamed if the run does not wait for it', async () => {
    const { outcome } = await (await asking('finishes-later', { recovery: '0s', duration: '1s' }))();
    expect(outcome.violations).toEqual([]);
  });

  const db = { targets: ['db'] };
  const slow = { for: '2s', packet: { ...db, delay: '150ms' } };

  test.each([
    ['gives-up', slow, ['connections-returned']],
    ['cleans-up', slow, []],
    ['cleans-up', { for: '2s', partition: { isolate: ['db'] } }, []],
    ['cleans-up', { kill: db, restartAfter: '200ms' }, []],
    ['finishes-later', { kill: { targets: ['api'], storage: 'lose-unsynced' }, restartAfter: '200ms' }, []],
  ])('that %s during %j violates %j', async (path, fault, checks) => {
    const run = await asking(path, { faults: [{ at: '800ms', ...fault }], duration: '3s' });
    const { violations, verdict } = (await run()).outcome;
    expect(violations.map(({ check }) => check)).toEqual(checks);
    expect(verdict).not.toBe('inconclusive');
  });

  test.each([
    ['300ms', expect.any(Number)],
    ['10ms', undefined],
  ])('that hangs after %s is shown with its statement and its connection', async (at, connection) => {
    const faults = [
      { at, for: '1s', pause: { targets: ['db'] } },
      { at: '900ms', kill: { targets: ['db'] }, restartAfter: '100ms' },
    ];
    const checks = [{ 'requests-answered': { within: '200ms' } }];
    const run = await asking('grows', { faults, checks, duration: '1500ms' });
    const { steps } = counterexampleOf((await run({ record: true })).outcome)!;
    const hung = steps
      .flatMap((step) => (step.type === 'event' && step.event.type === 'statement' ? step.event : []))
      .at(-1);
    expect(hung).toMatchObject({
      text: 'select 2',
      task: { name: 'GET /grows' },
      unanswered: { isForgotten: true },
    });
    expect([hung!.connection, hung!.where?.file]).toEqual([connection, expect.stringContaining('loans.js')]);
  });
});
