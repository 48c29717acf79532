/** What a single experiment does with its reads, since it has no survey. */

import { expect, test } from 'vitest';
import { collision, heldAfter } from './experiments.ts';
import type { Incoming, Service, Steps } from './memory/steps.ts';
import { increment, read, write } from './memory/steps.ts';
import { seedOf } from './memory/sweep.ts';

test.each([
  ['passed', 'does', true],
  ['failed', 'does not do', false],
])(
  'a collision has %s if it only changes who was noted first, and a first read %s that, too',
  async (verdict, _, readsNote) => {
    function* visit({ client }: Incoming, notes = true): Steps<number> {
      if (!(yield* read('db/first')) && notes) yield* write('db/first', client);
      return 200;
    }
    const service: Service = () => ({
      handlers: {
        show: (request) => visit(request, readsNote),
        *like(request) {
          yield* visit(request);
          return [200, yield* increment('db/likes')] as const;
        },
      },
    });
    const experiment = collision(['like', 'like'], heldAfter(2));
    const { outcome } = await seedOf('1', service, {
      hasServers: true,
      requests: { like: 'POST /', show: 'GET /' },
      experiment,
    });
    expect(outcome.verdict).toBe(verdict);
  },
);

test('the serial runs of a large service leave out the last reads if those only query other tables', async () => {
  const names = ['likes', ...'abcdefghijklm'];
  const sent: string[] = [];
  const reading = (name: string) =>
    function* () {
      sent.push(name);
      return [200, yield* read(`db/${name}`)] as const;
    };
  function* like() {
    yield* increment('db/likes');
    return 200;
  }
  const service = () => ({
    handlers: { like, ...Object.fromEntries(names.map((name) => [name, reading(name)])) },
  });
  const requests = { like: 'POST /', ...Object.fromEntries(names.map((name) => [name, `GET /${name}`])) };
  await seedOf('1', service, { hasServers: true, requests, experiment: collision(['like', 'like']) });
  expect(new Set(sent.slice(2 * names.length))).toEqual(new Set(['likes']));
});

test('a time is not taken for a race if the session expires before any order can be repeated', async () => {
  const service: Service = ({ nowMs }) => {
    const endMs = nowMs() + 1_800;
    function* like() {
      if (nowMs() > endMs) return 401;
      yield* increment('db/likes');
      return [200, nowMs()] as const;
    }
    return { handlers: { like } };
  };
  const { outcome } = await seedOf('1', service, {
    hasServers: true,
    requests: { like: 'POST /' },
    experiment: collision(['like', 'like']),
  });
  expect(outcome.reasons).toMatchObject([{ text: expect.stringContaining('sessions expire') }]);
});
