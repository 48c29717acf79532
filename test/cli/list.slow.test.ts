import { describe, expect, test } from 'vitest';
import * as exported from '../../protocols/contracts/index.ts';
import { plainPalette } from '../../reports/palette.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { allEntries } from '../../sim/cli/list/entries.ts';
import { skerryHere } from './skerry.ts';

const listed = async (words: string): Promise<string> => {
  const { code, out, error } = await skerryHere('list', ...words.split(' ').filter(Boolean));
  expect({ code, error }).toEqual({ code: 0, error: '' });
  return out.trimEnd();
};

test.each(['', 'protocols', 'contracts', 'scenarios', 'workloads', 'checks', 'zoo'])(
  'skerry list %s fits on a screen, and the commands that it suggests work',
  async (kind) => {
    const lines = (await listed(kind)).split('\n');
    expect(lines.length).toBeLessThanOrEqual(kind === '' ? 24 : 30);
    expect(lines.filter(({ length }) => length > 80)).toEqual([]);
    for (const [, words] of lines.at(-1)!.matchAll(/skerry list ([^,]+)/g)) await listed(words!);
  },
);

test('a family names its protocols, scenarios and checks', async () => {
  expect(await listed('raft')).toMatch(/raft\/partition.*replies-current.*skerry list protocols raft/s);
});

test('the kind chooses between a family and an entry of the same name', async () => {
  expect(await listed('protocols raft')).toContain('electionTimeout');
  expect(await listed('scenarios faults')).toContain('faults/dns');
  expect(await listed('faults')).toContain('byzantine');
});

test('every entry has a page', async () => {
  for (const { name, page } of await allEntries())
    expect((await page({ palette: plainPalette })).join('\n')).toContain(name);
});

describe('a check that fits only some built-in protocols', () => {
  test('is neither listed nor counted among the checks', async () => {
    const count = [...catalogue.checks.values()].filter(({ protocols }) => protocols === undefined).length;
    expect(await listed('')).toMatch(new RegExp(`checks +${count} `));
    expect(await listed('checks')).not.toMatch(/raft|building-blocks/);
    expect(await listed('checks general')).not.toContain('entries-stay');
    expect(await listed('checks locks')).toMatch(/lock-usable.*Only for built-in protocols.*lock-kept/s);
  });

  test('is listed under each of them, and under a family that has no others', async () => {
    expect(await listed('replication/primary-secondary')).toContain('entries-stay');
    expect(await listed('replication/leaderless')).not.toContain('entries-stay');
    expect(await listed('raft')).toContain('entries-stay');
    expect(await listed('replication')).not.toContain('entries-stay');
  });

  test('is found by its name, and says which they are', async () => {
    expect(await listed('replicas-agree')).toContain(
      'fits only replication/leaderless and replication/multi-primary.',
    );
  });
});

test.each([
  [
    'sagas-end',
    /report 'begun' and 'done', of the contract saga.*step: number }\s+A service reports.*host.report\(sagaContract, /s,
  ],
  ['state-machine-safety', /report 'state' or 'applied', of the contract replicated-log/],
  ['linearizable', /Clients alone are enough/],
  ['lock-usable', /Clients alone are enough/],
  ['agrees', /expose the fields that the scenario names/],
])('the page of the check %s says what it needs', async (check, words) => {
  expect(await listed(`checks ${check}`)).toMatch(words);
});

test('every contract that the package exports is listed', async () => {
  const names = Object.values(exported).flatMap((value) => ('facts' in value ? value.name : []));
  const lines = (await listed('contracts')).matchAll(/^ {2}(\S+)/gm);
  expect([...lines].map(([, name]) => name).sort()).toEqual(names.sort());
});

test('the page of a contract has its own checks, although two contracts share a workload', async () => {
  const [store, log] = [await listed('replicated-store'), await listed('replicated-log')];
  expect(store).toMatch(
    /Workload: kv.*client needs get and put.*linearizable +only clients.*--from replicated-store$/s,
  );
  expect(store).toMatch(/quorums-intersect +'quorum', 'sizes' or 'configuration'$/m);
  expect(store).not.toContain('election-safety');
  expect(log).toMatch(/quorums-intersect +'members'$/m);
  expect(log).toMatch(/leader-replaced +'state'; applies only if the scenario lists it/);
  expect(await listed('atomic-commit')).not.toContain('votes-recalled');
});

test('the page of a workload says how its clients reach the system', async () => {
  expect(await listed('mutex')).toContain('Clients call the functions');
  expect(await listed('mutex')).not.toContain('workload.requests');
  expect(await listed('http')).toContain('workload.requests');
});
