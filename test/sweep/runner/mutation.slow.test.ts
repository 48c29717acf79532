import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { starterProtocol, starterScenario } from '../../../sim/init/protocol/starter.ts';
import { mutateModule } from '../../../sim/sweep/runner/mutation/mutate.ts';
import { loadScenario } from '../../load.ts';
import { failingSeed } from '../../zoo/pins.ts';

test('the starter scenario catches a lost write, and reports what never ran', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-mutation-'));
  const file = join(folder, 'store.yaml');
  // Two seeds are too few to promise a number of faults or operations.
  const text = starterScenario('store').replace(/^atLeast:.*/m, 'atLeast: { operations: 1, faults: 0 }');
  writeFileSync(file, text.replace('keys: 2', 'keys: 1, cas: 0'));
  writeFileSync(join(folder, 'store.ts'), starterProtocol('store'));
  const loading = await loadScenario(file);
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { loaded } = loading;
  // There is time for one seed only, so it must be one that shows the lost write.
  writeFileSync(
    join(folder, 'lossy.ts'),
    starterProtocol('store').replace(/^.*rename\('map.next', 'map'\).*$/m, ''),
  );
  const lossy = await loadScenario(file, { set: ['protocol=./lossy.ts'] });
  if (!lossy.ok) throw new Error(JSON.stringify(lossy.problems));
  const seeds = [await failingSeed(lossy.loaded), 'another'];
  const result = await mutateModule(loaded.module!, [{ loaded, seeds }], {
    jobs: 1,
    file: 'store.ts',
    // Enough for one seed.
    mutantBudgetMs: Number.MIN_VALUE,
    signal: new AbortController().signal,
    onProgress: () => {},
  }).finally(() => rmSync(folder, { recursive: true }));
  if (result === undefined || 'failing' in result) throw new Error('the scenario does not hold');
  const statusOf = (kind: string, code: string) =>
    result.mutants.find((mutant) => mutant.kind === kind && mutant.code.includes(code))?.status;
  expect(result.seeds).toBe(2);
  expect(result.mutants.find(({ status }) => status === 'survived')).toMatchObject({ isCutShort: true });
  expect(statusOf('write', "rename('map.next', 'map')")).toBe('caught');
  expect(statusOf('repeat', "'get'")).toBe('unchanged');
  expect(statusOf('write', "truncate('map.next', 0)")).toBe('survived');
  expect(statusOf('negated', '(map.get(key) ?? null) !== from')).toBe('not executed');
}, 60_000);
