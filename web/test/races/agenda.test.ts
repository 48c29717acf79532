/** Which requests meet, with which schedules, and in which seeds. */

import { describe, expect, test } from 'vitest';
import { propertiesOf } from '../../../sim/check/plain.ts';
import type { Outcome, Scenario } from '../../../sim/engine/index.ts';
import { createCatalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import type { Interruption } from '../../../sim/engine/scenario/interruption.ts';
import { batchesOf, type WantedSeeds } from '../../../sim/engine/search/batches.ts';
import { writtenBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { planRequests } from '../../../sim/http/requests/plan.ts';
import { serialSupportOf } from '../../../sim/http/workload/serial-support.ts';
import { plugins } from '../../install.ts';
import type { Round } from '../../races/experiment.ts';
import { disturbances, overtakings } from '../../races/kinds/schedules.ts';
import { type MoveSequence, Moves, valuesOf, withValues } from '../../races/moves.ts';
import { roundsOf, scriptOf } from '../../races/script.ts';
import { meetingsOf, walksOf } from '../../races/survey/pairs.ts';
import type { ProfiledSystem } from '../../races/survey/profiled-system.ts';
import { access, call, readWriteSetOf } from './observations.ts';

const workload = { clients: 3, keys: 2 } as Scenario['workload'];
const supportOf = (settings: Parameters<typeof planRequests>[0]) =>
  serialSupportOf(planRequests(settings), workload);

describe('requests meet', () => {
  /** All writes to `db/log` are appends. */
  function pairsOf(readWriteSets: Record<string, string[]>): string[] {
    const support = supportOf({
      requests: Object.fromEntries(Object.keys(readWriteSets).map((name) => [name, `POST /${name}`])),
    });
    const moves = new Moves(support.requests, 3);
    const profiles = Object.entries(readWriteSets).map(([f, texts]) => {
      const readWriteSet = readWriteSetOf(...texts);
      const changed = writtenBy(readWriteSet);
      const situation = {
        walk: [moves.next([], f)],
        call: call(200, 0, { readWriteSet }),
        background: [],
        routine: [],
        changed,
        appended: changed.filter((place) => place === 'db/log'),
      };
      return [f, { situations: [situation], hasEffect: true, shownBy: [] }] as const;
    });
    const profiled = {
      profiles: new Map(profiles),
      cachedReads: new Set(),
      programs: { retentionUsOf: () => 0 },
      system: { support, scenario: { workload } },
    };
    const rounds = meetingsOf(profiled as unknown as ProfiledSystem, moves).filter(
      ({ round }) => round.length > 1,
    );
    return [
      ...new Set(
        rounds.map(({ round }) =>
          round
            .map(({ f }) => f)
            .sort()
            .join(' '),
        ),
      ),
    ];
  }

  test('only themselves if all that they share is a log', () => {
    expect(pairsOf({ a: ['w db/a', 'w db/log'], b: ['w db/b', 'w db/log'] })).toEqual(['a a', 'b b']);
  });

  test('first where one reads without a lock and then writes', () => {
    expect(pairsOf({ blind: ['w db/a'], careless: ['r db/a', 'w db/a'] })).toEqual([
      'careless careless',
      'blind careless',
      'blind blind',
    ]);
  });

  test('as exact duplicates, with swapped values, with another thing, and from another client', () => {
    const { requests } = supportOf({
      variables: { payer: [1, 2], payee: [1, 2] },
      requests: {
        make: { request: 'POST /', capture: { id: '$.id' } },
        pay: 'POST /{id}/{payer}/{payee}/{value}',
      },
    });
    const moves = new Moves(requests, 3);
    const made = [moves.next([], 'make')!];
    const walk = [...made, moves.next(made, 'pay')!];
    const rivalOf = (all: MoveSequence) => {
      const [lead, { id, payer, payee, value }] = [valuesOf(all.at(-2)!), valuesOf(all.at(-1)!)];
      return `${all.at(-1)!.client} ${propertiesOf(id).from} ${payer}→${payee}${value === lead.value ? ' again' : ''}`;
    };
    expect(walksOf(walk, walk, moves, { isTwin: true, hasUsers: true }).map(rivalOf)).toEqual(
      expect.arrayContaining([
        'c1 c1.1 1→2 again',
        'c1 c1.1 2→1',
        'c1 c1.2 1→2',
        'c2 c1.1 1→2',
        'c2 c2.2 1→2',
      ]),
    );
  });
});

describe('schedules', () => {
  const round: Round = ['c1', 'c2'].map((client) => ({ client, f: 'buy' }));
  const lead = call(200, 0, {
    readWriteSet: readWriteSetOf('r db/user', 'r db/stock', 't db/stock', 'c', 'w bank'),
  });
  const textOf = ({ by, on = '', after }: Interruption) => `${by} ${on}#${after}`;

  test('hold a request only where its rival matters, and name the place by its table', () => {
    const groups = overtakings(round, lead, readWriteSetOf('w db/stock'), { usesMemory: false }).filter(
      ({ length }) => length > 0,
    );
    expect(groups.map((group) => group.map(([first]) => textOf(first!.interrupt!)))).toEqual([
      ['others db/stock#1', 'others db/stock#2'],
      ['others #4'],
    ]);
  });

  test('after a command to Redis are tried even if a rival has waited for that command', () => {
    const filling = call(200, 0, {
      readWriteSet: readWriteSetOf('w cache/lock', 'r db/price', 'w cache/price'),
    });
    const groups = overtakings(round, filling, readWriteSetOf('w cache/lock', 'w db/price'), {
      usesMemory: false,
    });
    expect(groups.map(({ length }) => length).filter(Boolean)).toEqual([1, 1]);
  });

  test('after a transaction are tried even if a rival has waited for an earlier query', () => {
    const readWriteSet = [
      access('r db/session', 1, { syntax: { command: 'begin' } }),
      access('c', 2, { syntax: { command: 'end' } }),
      ...readWriteSetOf('r db/settings', 'r db/price'),
    ];
    const groups = overtakings(round, call(200, 0, { readWriteSet }), [], { usesMemory: true });
    expect(groups.map(({ length }) => length).filter(Boolean)).toEqual([1, 1, 1, 1]);
  });

  test('of a long request begin with the last read before a write, and leave nothing out', () => {
    const pointsOf = (share: 'likely' | 'rest') =>
      overtakings(round, lead, readWriteSetOf('w db/user', 'w db/stock'), { usesMemory: false, share })
        .flat()
        .map(([first]) => textOf(first!.interrupt!));
    expect(pointsOf('likely')).toEqual(['others db/stock#1', 'others #4']);
    expect(pointsOf('rest')).toEqual(['others db/user#1', 'others db/stock#2']);
  });

  test('have only the faults that are allowed, and one crash for each transaction', () => {
    const usual = { call: lead, background: [], isRetried: false, usesMemory: false };
    const faults = disturbances(round[0]!, usual, (host) => (host === 'api' ? ['kill'] : ['timeout']));
    expect(faults.map(({ interrupt }) => textOf(interrupt!))).toEqual([
      'kill #2',
      'kill #3',
      'timeout bank#1',
    ]);
    expect(disturbances(round[0]!, usual, () => [])).toEqual([]);
  });

  test('delay and repeat the webhook of a request that is sent straight to a mock', () => {
    const usual = {
      call: { ...lead, readWriteSet: [], servedBy: 'bank' },
      background: [],
      isRetried: false,
      usesMemory: false,
    };
    const faults = disturbances(round[0]!, usual, () => ['error', 'late', 'twice']);
    expect(faults.map(({ interrupt }) => textOf(interrupt!))).toEqual(['late bank#1', 'twice bank#1']);
  });

  test('survive being written as a script', () => {
    const rounds: Round[] = [
      [{ ...round[0]!, restUs: 5_000_000 }],
      [round[1]!],
      [round[0]!, { ...round[0]!, delayUs: 300_000 }],
    ];
    expect(roundsOf(scriptOf(rounds), () => false)).toMatchObject(rounds);
  });
});

describe('a sweep with an agenda of nine parts', () => {
  const scenario = {
    checks: [{ name: 'serial-equivalence' }],
    workload,
    faults: [],
    machines: {},
    seeds: [],
  } as unknown as Scenario;

  function seedsRun(
    wanted: Partial<WantedSeeds>,
    severities: Record<string, string> = {},
    more = {},
  ): string {
    const outcomes: Outcome[] = [];
    const raceCoverage = { parts: 9 };
    for (const { seeds, isLast } of batchesOf(
      { scenario: { ...scenario, ...more }, catalogue: createCatalogue({ plugins }) },
      { seeds: ['1', '2'], whole: { seeds: ['1', '2'] }, ...wanted },
      outcomes,
    )) {
      for (const seed of seeds) {
        const failure = seed in severities && {
          verdict: 'failed',
          methodResults: { raceCoverage, scripts: {} },
          violations: [{ cause: { severity: severities[seed] } }],
        };
        outcomes.push({
          seed,
          verdict: 'passed',
          reasons: [],
          methodResults: { raceCoverage },
          ...failure,
        } as unknown as Outcome);
        if (isLast(outcomes.at(-1)!)) return outcomes.map(({ seed }) => seed).join(' ');
      }
    }
    return outcomes.map(({ seed }) => seed).join(' ');
  }

  test('runs all of them however few seeds were asked for, and then one random run', () => {
    expect(seedsRun({})).toBe('1 2 3 4 5 6 7 8 9 1+random');
  });

  test('lets them take turns with all random runs that were asked for if the scenario has invariants', () => {
    expect(seedsRun({}, {}, { invariants: { stock: {} } })).toBe('1 1+random 2 2+random 3 4 5 6 7 8 9');
    expect(seedsRun({ bail: true }, { 2: 'error' }, { invariants: { stock: {} } })).toBe(
      '1 1+random 2 2+random 3 4 5',
    );
  });

  test('also looks a little further after a mild finding of a random run', () => {
    expect(seedsRun({ bail: true }, { '1+random': 'error' }, { invariants: { stock: {} } })).toBe(
      '1 1+random 2 2+random 3 4',
    );
  });

  test('begins with the likeliest part, whichever seeds were asked for', () => {
    expect(seedsRun({ whole: { seeds: ['500', '501'] } })).toBe('1 2 3 4 5 6 7 8 9 500+random');
  });

  test('deals them out to shards', () => {
    expect(
      [1, 2].map((index) => seedsRun({ whole: { seeds: ['1', '2'], shard: { index, count: 2 } } })),
    ).toEqual(['1 3 5 7 9 1+random', '2 4 6 8']);
  });

  test('bails at damaged data, and looks a little further after a milder finding', () => {
    expect(seedsRun({ bail: true }, { 2: 'data' })).toBe('1 2');
    expect(seedsRun({ bail: true }, { 1: 'error' })).toBe('1 2 3 4');
    expect(seedsRun({ bail: true }, { 1: 'error', 3: 'data' })).toBe('1 2 3');
  });
});

test.each([
  [['db/count'], true],
  [['db/count', 'db/duty'], false],
])(
  'if the first listed value changes %j, another one also meets different values: %s',
  (changedFirst, meetsOthers) => {
    const variables = { doctor: ['ann', 'bob'], duty: ['on', 'off'] };
    const support = supportOf({ variables, requests: { report: 'POST /{doctor}/{duty}' } });
    const moves = new Moves(support.requests, 3);
    const situationOf = (duty: string, changed: string[]) => ({
      walk: [withValues(moves.next([], 'report')!, { duty })],
      call: call(200, 0, { readWriteSet: readWriteSetOf('r db/duty', 'w db/duty') }),
      ...{ background: [], routine: [], appended: [], changed },
    });
    const profile = {
      situations: [situationOf('on', changedFirst)],
      otherValues: [situationOf('off', ['db/count', 'db/duty'])],
      shownBy: [],
    };
    const profiled = {
      profiles: new Map([['report', profile]]),
      cachedReads: new Set(),
      programs: { retentionUsOf: () => 0 },
      system: { support, scenario: { workload } },
    };
    const rounds = meetingsOf(profiled as unknown as ProfiledSystem, moves).map(({ round }) =>
      round
        .map(valuesOf)
        .map(({ doctor, duty }) => `${doctor} ${duty}`)
        .join(),
    );
    expect(rounds.includes('ann off,bob off')).toBe(meetsOthers);
  },
);
