import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Finding } from '../../../sim/engine/index.ts';
import type { Scenario } from '../../../sim/engine/scenario/scenario.ts';
import {
  type Failure,
  type FailureFileError,
  failurePath,
  hashOf,
  readFailure,
  saveFailure,
  writeFailure,
} from '../../../sim/sweep/findings/failure-file.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skerry-failures-'));
});
afterAll(() => rm(folder, { recursive: true }));

function failure(): Omit<Failure, 'version' | 'node'> {
  const line = { atUs: 5_000_000, forUs: 2_000_000, fault: { kind: 'pause', targets: ['c2'] } } as const;
  const value = {
    schema: 1,
    name: 'a lease outlived',
    nodes: { server: 3 },
    machines: {},
    faults: [line],
  } as unknown as Scenario;
  return {
    scenario: { name: 'locks/lease', file: 'scenarios/locks/lease.yaml', hash: hashOf(value), value },
    program: { hash: 'ab', modules: ['my-lock.ts'] },
    seed: '42',
    verdict: 'failed',
    violations: [
      { check: 'mutual-exclusion', message: 'c2 and c5', about: { hosts: ['c2', 'c5'] }, atUs: 7 },
    ],
    fingerprint: '0123456789abcdef',
    events: 1234,
    shrunk: {
      scenario: value,
      seed: '3',
      check: 'mutual-exclusion',
      fingerprint: 'fedcba9876543210',
      events: 99,
      violations: [
        { check: 'mutual-exclusion', message: 'c1 and c2', about: { hosts: ['c1', 'c2'] }, atUs: 5 },
      ],
      before: { faults: 9, operations: 150, nodes: 5, clients: 5, virtualUs: 9e6 },
      after: { faults: 1, operations: 3, nodes: 3, clients: 2, virtualUs: 1e6 },
      runs: 400,
      wallMs: 900,
      passes: [{ name: 'faults', runs: 12, gains: 2 }],
      isCutShort: false,
      ranOutOfTime: false,
      necessity: [{ line, isNeeded: true }],
      rareOrders: [
        {
          order: { type: 'overtaken', message: 'renew', by: 'release' },
          host: 'n1',
          event: 40,
          passing: { runs: 20, messages: 300, alike: 0 },
        },
      ],
      draws: new Map([['c2>n1 renew loss', new Map([[3, 17]])]]),
    },
  };
}

test('an edited shrunk scenario is rejected', async () => {
  const file = join(folder, await writeFailure(failure(), folder));
  const stored = JSON.parse(await readFile(file, 'utf8'));
  stored.shrunk.scenario.nodes.server = 4;
  await writeFile(file, JSON.stringify(stored));
  await expect(readFailure(file)).rejects.toMatchObject({ code: 'damaged' });
});

test('a failure file can be read back', async () => {
  const written = failure();
  const path = await writeFailure(written, folder);
  expect(path).toBe(join('.skerry', 'failures', 'locks-lease-42.json'));
  const { version, node, ...read } = await readFailure(join(folder, path));
  expect(read).toEqual(written);
  expect(node).toBe(process.versions.node);
  expect(version).toMatch(/^\d+\.\d+\.\d+/);
  expect(await readdir(dirname(join(folder, path)))).toEqual(['locks-lease-42.json']);
  const { shrunk: _, ...whole } = written;
  expect(await readFailure(join(folder, await writeFailure(whole, folder)))).toMatchObject(whole);
});

test('any scenario name and seed give a valid file name', () => {
  const names = [
    failurePath('raft/partition', '7'),
    failurePath('../../etc', '7'),
    failurePath('a lease outlived', 'x/y'),
    failurePath('a lease outlived', 'x y'),
    failurePath('long'.repeat(99), '7'),
  ].map((path) => path.slice('.skerry/failures/'.length));
  expect(names.slice(0, 2)).toEqual(['raft-partition-7.json', 'etc-7.json']);
  expect(names[2]).toMatch(/^a-lease-outlived-x-y-[0-9a-f]{8}\.json$/);
  expect(names[3]).not.toBe(names[2]);
  expect(names[4]!.length).toBeLessThan(130);
});

test('hashes do not depend on the order of keys', () => {
  expect(hashOf({ a: 1, b: [{ c: 2, d: 3 }] })).toBe(hashOf({ b: [{ d: 3, c: 2 }], a: 1 }));
  expect(hashOf([1, 2])).not.toBe(hashOf([2, 1]));
});

test('other files are rejected', async () => {
  const good = await readFile(join(folder, await writeFailure(failure(), folder)), 'utf8');
  const edited = (edit: (stored: Record<string, never>) => void) => {
    const stored = JSON.parse(good) as Record<string, never>;
    edit(stored);
    return JSON.stringify(stored);
  };
  const cases: [text: string, code: FailureFileError['code']][] = [
    ['', 'empty'],
    [good.slice(0, 200), 'damaged'],
    ['schema: 1', 'damaged'],
    ['{ "tool": "other" }', 'other'],
    ['[]', 'other'],
    ['{ "tool": "skerry", "results": [] }', 'other'],
    [edited((stored) => Object.assign(stored, { schema: 7, version: '9.0.0' })), 'newer-version'],
    [edited((stored) => Object.assign(stored, { schema: 5 })), 'damaged'],
    [edited((stored) => Object.assign(stored, { events: -1 })), 'damaged'],
    [edited((stored) => Object.assign(stored, { violations: [] })), 'damaged'],
    [edited((stored) => Object.assign(stored, { seed: 'another' })), 'damaged'],
    [
      edited(({ shrunk }) => Object.assign(shrunk!, { neededSettings: [{ type: 'loss', path: '' }] })),
      'damaged',
    ],
  ];
  const file = join(folder, 'case.json');
  for (const [text, code] of cases) {
    await writeFile(file, text);
    await expect(readFailure(file)).rejects.toMatchObject({ name: 'FailureFileError', file, code });
  }
  await expect(readFailure(join(folder, 'none.json'))).rejects.toMatchObject({ code: 'not-found' });
  await expect(readFailure(folder)).rejects.toMatchObject({ code: 'unreadable' });
});

describe('a seed that already has a file', () => {
  beforeEach(async () => {
    const home = process.cwd();
    process.chdir(await mkdtemp(join(folder, 'project-')));
    return () => process.chdir(home);
  });

  function save({
    message = 'c2 and c5',
    isShrunk = true,
    isCutShort = false,
    programHash = 'ab',
    shrunkMessage = 'c1 and c2',
  } = {}) {
    const { scenario, shrunk, ...run } = failure();
    const saying = (text: string) => [{ ...run.violations[0]!, message: text }];
    const finding = {
      outcome: { ...run, violations: saying(message) },
      ...(isShrunk && {
        shrunk: { ...shrunk, isCutShort, outcome: { ...shrunk, violations: saying(shrunkMessage) } },
      }),
    };
    const source = { ...scenario, scenario: scenario.value, set: [], programHash, modules: [] };
    return saveFailure(source, finding as unknown as Finding);
  }

  test('keeps its shrunk run if the failure is saved again without one', async () => {
    const file = await save();
    expect(await save({ isShrunk: false })).toBe(file);
    expect((await readFailure(file)).shrunk).toBeDefined();
  });

  test('keeps a fully shrunk run rather than one whose shrinking was cut short', async () => {
    const wasCutShort = [];
    for (const isCutShort of [true, false, true])
      wasCutShort.push((await readFailure(await save({ isCutShort }))).shrunk!.isCutShort);
    expect(wasCutShort).toEqual([true, false, false]);
  });

  test('gets another file for each other violation, although the runs have the same fingerprint', async () => {
    const files = [];
    for (const message of ['one', 'two', 'three', 'two']) files.push(await save({ message }));
    expect(new Set(files).size).toBe(3);
    expect(files[3]).toBe(files[1]);
  });

  test('gets another file if a changed program shrinks to another violation', async () => {
    const file = await save();
    expect(await save({ programHash: 'cd' })).toBe(file);
    expect(await save({ programHash: 'ef', shrunkMessage: 'c3 and c4' })).not.toBe(file);
  });
});
