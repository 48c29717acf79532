import { availableParallelism } from 'node:os';
import { describe, expect, test } from 'vitest';
import {
  jobCount,
  milliseconds,
  parseShard,
  reporting,
  seedChoice,
  shellWord,
} from '../../sim/cli/arguments.ts';
import { currentCommit } from '../../sim/cli/commit.ts';
import { exitCodes, worst } from '../../sim/cli/exit.ts';
import { checkSeed } from '../../sim/cli/seed.ts';
import { progressLine, type Standing, timeLeftMs } from '../../sim/cli/terminal/progress.ts';
import { seedsOf } from '../../sim/engine/search/seeds.ts';
import { UsageError } from '../../sim/platform/usage-error.ts';

describe('seeds', () => {
  test.each([
    ['1000', { kind: 'range', from: 1, to: 1000 }],
    ['5..9', { kind: 'range', from: 5, to: 9 }],
    ['0..0', { kind: 'range', from: 0, to: 0 }],
  ])('--seeds %s', (text, choice) => expect(seedChoice(undefined, text)).toEqual(choice));

  test.each(['0', '-5', 'ten', '1.5', '1...5', '5..', '5..1', '99999999999'])(
    '--seeds %s is refused',
    (text) => expect(() => seedChoice(undefined, text)).toThrow(UsageError),
  );

  test('--seed is one seed and no other, and any text', () => {
    expect(seedsOf(seedChoice('a seed', undefined), { seeds: ['17'] })).toEqual(['a seed']);
  });

  test('--seed refuses an unknown strategy, and lists the known ones', () => {
    expect(checkSeed('17+events')).toBe('17+events');
    expect(() => checkSeed('17+evnets')).toThrow('events, priorities');
  });

  test('pinned seeds come first, none twice', () => {
    expect(seedsOf(seedChoice(undefined, '3'), { seeds: ['17', '2'] })).toEqual(['17', '2', '1', '3']);
  });

  test('without either there are twenty', () => {
    expect(seedsOf(seedChoice(undefined, undefined), { seeds: [] })).toHaveLength(20);
  });

  test('every seed belongs to exactly one shard', () => {
    const choice = seedChoice(undefined, '50');
    const shards = [1, 2, 3, 4].map((index) => seedsOf(choice, { seeds: ['17', 'x'] }, { index, count: 4 }));
    expect(shards.map((seeds) => seeds.length)).toEqual([13, 13, 13, 12]);
    expect(new Set(shards.flat())).toEqual(new Set(seedsOf(choice, { seeds: ['17', 'x'] })));
  });

  test('--seeds commit:N are the same for one commit', () => {
    const choice = seedChoice(undefined, 'commit:1000');
    expect(choice).toEqual(seedChoice(undefined, 'commit:1000'));
    expect(seedsOf(choice, { seeds: [] })).toHaveLength(1000);
    expect(currentCommit()).toMatch(/^[0-9a-f]{40}$/);
  });

  test.each(['0/3', '4/3', '3', 'a/b', '1/0', '-1/3'])('--shard %s is refused', (text) =>
    expect(() => parseShard(text)).toThrow(UsageError),
  );
});

describe('jobs and times', () => {
  test.each(['0', '-1', '1.5', 'many', '9999'])('--jobs %s is refused', (text) => {
    expect(() => jobCount(text)).toThrow(UsageError);
  });

  test('--jobs 3', () => expect(jobCount('3')).toBe(3));
  test('as many jobs as the processors that this process may use', () =>
    expect(jobCount(undefined)).toBe(availableParallelism()));
  test('--budget 1.5s', () => expect(milliseconds('budget', '1.5s')).toBe(1500));

  test.each(['5', '0s', '-5s', '5 weeks', 'soon'])('--budget %s is refused', (text) =>
    expect(() => milliseconds('budget', text)).toThrow(UsageError),
  );
});

describe('reporters', () => {
  const known = ['default', 'verbose', 'json'];
  const report = (...asked: string[]) => reporting(asked, known);

  test('the default one prints unless others are asked for', () => {
    expect(report().printed).toEqual(['default']);
    expect(report('json').printed).toEqual(['json']);
    expect(report('verbose', 'json', 'json').printed).toEqual(['verbose', 'json']);
  });

  test('each may write to files', () => {
    expect(report('json:a.json', 'verbose', 'json:C:\\b.json')).toEqual({
      printed: ['verbose'],
      files: [
        { reporter: 'json', path: 'a.json' },
        { reporter: 'json', path: 'C:\\b.json' },
      ],
    });
    expect(report('json:a.json').printed).toEqual(['default']);
    expect(() => report('json:')).toThrow(UsageError);
  });

  test('an unknown one is a mistake', () => expect(() => report('jsn')).toThrow(UsageError));
});

test.each([
  [[0, 2, 1], 1],
  [[1, 3], 3],
  [[130, 3, 1], 130],
  [[64, 130], 64],
  [[70, 64], 70],
  [[2, 0], 2],
  [[], 0],
] as const)('of the exit codes %j the shell gets %d', (codes, code) => expect(worst(codes)).toBe(code));

test('every exit code has a rank', () => {
  for (const code of Object.values(exitCodes)) expect(worst([code])).toBe(code);
});

test.each([
  ['scenarios/raft.yaml', 'scenarios/raft.yaml'],
  ['my file.yaml', "'my file.yaml'"],
  ["it's", "'it'\\''s'"],
  ['', "''"],
  ['$HOME', "'$HOME'"],
])('%j is typed as %s', (word, typed) => expect(shellWord(word)).toBe(typed));

describe('progress', () => {
  const standing: Standing = {
    scenario: 'raft/partition',
    position: [2, 5],
    done: 250,
    total: 1000,
    part: 0.25,
    events: 1_200_000,
    failures: 1,
    isFailureExpected: false,
    elapsedMs: 10_000,
  };

  test('never wider than the terminal', () => {
    expect(progressLine(standing, 30, true)).toHaveLength(30);
  });

  test('no more time is left than the budget allows, and none is promised before the first seed', () => {
    expect(timeLeftMs({ ...standing, limitMs: 12_000 })).toBe(2_000);
    expect(timeLeftMs({ ...standing, part: 0 })).toBeUndefined();
    expect(timeLeftMs({ ...standing, part: 1 })).toBeUndefined();
  });
});
