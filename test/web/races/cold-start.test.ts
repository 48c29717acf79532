/** Bursts with distinct values, which meet a program that has only just started. */

import { expect, test } from 'vitest';
import { describePairs } from './memory/pairs.ts';
import { type Service, sleep, until, write } from './memory/steps.ts';
import { sweepOf } from './memory/sweep.ts';

describePairs({
  'a client that drops writes while it makes its first connection': {
    service: (bug) => () => {
      let connection = 'closed';
      return {
        handlers: {
          *set({ values: { key } }) {
            if (connection === 'closed') {
              connection = 'opening';
              yield* sleep(5);
              connection = 'open';
            }
            if (!bug) yield* until(() => connection === 'open');
            if (connection === 'open') yield* write(`cache/${key}`, 1);
            return 200;
          },
        },
      };
    },
    setting: { hasServers: true, requests: { set: 'PUT /{key}' } },
    kind: 'burst',
    finding: /^race condition: .* had nothing/,
    isKept: true,
  },
});

test('distinct values may take effect in another order than that of their responses', async () => {
  const service: Service = () => ({
    handlers: {
      *set({ values: { value } }) {
        yield* write('db/latest', `number ${value}`);
        yield* sleep(value === 2 ? 20 : 1);
        return 200;
      },
    },
  });
  const { verdict, notCompared } = await sweepOf(service, {
    hasServers: true,
    requests: { set: 'PUT /{value}' },
  });
  expect(verdict).toBe('passed');
  expect(notCompared).toContainEqual({ reason: 'order-dependent', path: ['set'] });
});
