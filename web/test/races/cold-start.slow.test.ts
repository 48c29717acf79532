/** Bursts with distinct values, which meet a program that has only just started. */

import { expect, test, vi } from 'vitest';
import type { Scenario } from '../../../sim/engine/index.ts';
import { agendaOf } from '../../races/agenda.ts';
import type { SearchContext } from '../../races/kinds/kind.ts';
import { Lab } from '../../races/lab/lab.ts';
import { withValues } from '../../races/moves.ts';
import type { WebScenario } from '../../races/scenario.ts';
import { profiledBy, surveyOf } from '../../races/survey/system-survey.ts';
import { describePairs } from './memory/pairs.ts';
import { increment, type Service, type Steps, sleep, spawn, until, update, write } from './memory/steps.ts';
import { regressionVerdictOf, sweepOf, systemOf } from './memory/sweep.ts';
import { seen } from './observations.ts';

/** A service that connects on its first request. With the bug, it drops the writes that arrive meanwhile. */
const lazy =
  (
    store: (value: unknown) => Steps,
    { before = (_: unknown): Steps<unknown> => sleep(0), lookupMs = 0 } = {},
  ) =>
  (bug: boolean): Service =>
  () => {
    let connection = 'closed';
    return {
      handlers: {
        *set({ values: { key, value = key } }) {
          yield* before(value);
          if (connection === 'closed') {
            connection = 'looking up';
            if (lookupMs > 0) yield* sleep(lookupMs);
            connection = 'opening';
            yield* sleep(5);
            connection = 'open';
          }
          if (!bug || connection === 'looking up') yield* until(() => connection === 'open');
          if (connection === 'open') yield* store(value);
          return 200;
        },
      },
    };
  };

const put = (value: unknown) => write(`cache/${value}`, 1);
const setting = { hasServers: true, requests: { set: 'PUT /{value}' } };
const dropped = { setting, kind: 'burst', finding: /^race condition: .* had nothing/ };
const withLast = lazy(put, { before: (value) => write('db/last', `number ${value}`) });

function* putLater(value: unknown): Steps {
  yield* sleep(200);
  yield* write(`cache/${value}`, 1, 30_000);
}

describePairs({
  'a client that drops writes while it makes its first connection': {
    ...dropped,
    service: lazy(put),
    setting: { hasServers: true, requests: { set: 'PUT /{key}' } },
    isKept: true,
  },
  'dropped writes beside a value that depends on the order': { ...dropped, service: withLast },
  'dropped background writes to keys that expire within a minute': {
    ...dropped,
    service: lazy((value) => spawn(putLater(value))),
    setting: { hasServers: true, requests: { set: { request: 'PUT /{value}', background: true } } },
  },
  'a full buffer that drops background writes to a key which expires within a minute': {
    service: (bug) => () => {
      let buffered = 0;
      function* count(): Steps {
        yield* sleep(200);
        yield* update('cache/seats', (old) => old + 5, 30_000);
        buffered -= 1;
      }
      return {
        handlers: {
          *set() {
            yield* increment('db/accepted');
            if (bug && buffered >= 8) return 200;
            buffered += 1;
            yield* spawn(count());
            return 200;
          },
        },
      };
    },
    setting: { hasServers: true, requests: { set: { request: 'POST /', background: true } } },
    kind: 'burst',
    finding: /cache\/seats/,
  },
  'a client that mixes up the replies to its first requests': {
    service: (bug) => () => {
      const waiting: unknown[] = [];
      let isOpen = false;
      return {
        handlers: {
          *set({ values: { value } }) {
            const isQueued = bug && !isOpen;
            if (isQueued) waiting.push(value);
            yield* put(value);
            isOpen = true;
            return [200, { stored: `number ${isQueued ? waiting.pop() : value}` }];
          },
        },
      };
    },
    setting,
    kind: 'burst',
    finding: /number/,
  },
});

test.each([1, 2, 3, 4])(
  'request %i of a burst may take effect last, whenever it is answered',
  async (last) => {
    const service: Service = ({ randomId }) => ({
      handlers: {
        *set({ values: { value } }) {
          if (value === last) yield* sleep(2);
          // Only requests 2 and 3 compete, so that many orders agree by chance.
          if (value === 2 || value === 3) yield* write('db/latest', `number ${value}`);
          else yield* increment('db/others');
          yield* sleep(10 * (Number(value) % 5));
          return [200, { trace: randomId() }];
        },
      },
    });
    const { verdict, notCompared } = await sweepOf(service, setting);
    expect(verdict).toBe('passed');
    expect(notCompared.map(({ reason }) => reason)).not.toContain('order-dependent');
  },
);

const savedFor = async (service: Service): Promise<Scenario> =>
  (await sweepOf(service, setting)).findings[0]!.saved;

test('a regression test keeps its distinct values when it tries other timings', async () => {
  const shifted = lazy(put, { lookupMs: 3 })(true);
  expect(await regressionVerdictOf(await savedFor(lazy(put)(true)), shifted, setting)).toBe(
    'failed in another schedule',
  );
});

test('a burst with too many orders to try is still compared where the order does not matter', async () => {
  const saved = await savedFor(withLast(true));
  const experiment = (saved as WebScenario).workload.experiment!;
  const round = [1, 2, 3, 4, 5].map((value) =>
    withValues(experiment.round[0]!, { value, label: `copy${value}` }),
  );
  const large = { ...saved, workload: { ...saved.workload, experiment: { ...experiment, round } } };
  expect(await regressionVerdictOf(large, withLast(true), setting)).toBe('failed');
  expect(await regressionVerdictOf(large, withLast(false), setting)).toBe('passed');
});

test('a deadlock just after the start is handed to the check for hangs', async () => {
  const system = systemOf(lazy(put)(false), setting);
  const survey = await surveyOf(system);
  const item = agendaOf(survey, profiledBy(survey, system))
    .parts.flat()
    .findLast(({ title }) => title === 'bursts of set')!;
  const lab = new Lab(system, '1');
  const stalled = { ...seen([]), stall: { silentUs: 5_000_000 } };
  const observe = vi.spyOn(lab, 'observe').mockResolvedValue(stalled);
  const { omissions } = await item.search({ system, lab } as SearchContext);
  expect(observe.mock.calls.map(([, , beginning]) => beginning)).toEqual(['cold']);
  expect(lab.concerns).toMatchObject([{ check: 'requests-answered', experiment: { kind: 'burst' } }]);
  expect(omissions).toEqual([{ reason: 'abandoned', path: ['set'] }]);
});
