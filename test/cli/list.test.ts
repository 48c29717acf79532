import { expect, test } from 'vitest';
import { plainPalette } from '../../reports/palette.ts';
import { allEntries } from '../../sim/cli/list/entries.ts';
import { skerryHere } from './skerry.ts';

const listed = async (words: string): Promise<string> => {
  const { code, out, error } = await skerryHere('list', ...words.split(' ').filter(Boolean));
  expect({ code, error }).toEqual({ code: 0, error: '' });
  return out.trimEnd();
};

test.each(['', 'protocols', 'scenarios', 'workloads', 'checks', 'zoo'])(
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
