import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { sweep } from '../../../sim/sweep/runner/sweep.ts';
import { loadScenario } from '../../load.ts';

const module = fileURLToPath(new URL('../../cli/fixtures/recovers.ts', import.meta.url));
const lineWith = (text: string): number =>
  readFileSync(module, 'utf8')
    .split('\n')
    .findIndex((line) => line.includes(text)) + 1;

test('coverage tells what only faults lead to, and what nothing does', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-coverage-'));
  const file = join(folder, 'store.yaml');
  writeFileSync(
    file,
    `schema: 1
name: a restart
protocol: ${module}
duration: 2s
recovery: 1s
readBack: none
faults:
  - { at: 1s, kill: [n1], restartAfter: 100ms }
  - { at: 1s, for: 100ms, partition: { groups: [[n1], [n2]] } }
`,
  );
  const loading = await loadScenario(file);
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { coverage, outcomes } = await sweep(loading.loaded, {
    seeds: ['1', '2'],
    jobs: 1,
    coverage: true,
  }).finally(() => rmSync(folder, { recursive: true }));
  const { operations, faults, files } = coverage!;
  expect(faults).toEqual([
    { kind: 'kill', host: 'n1', hits: 2, idle: 0 },
    // The servers of this protocol never talk to each other.
    { kind: 'partition', host: 'n1', hits: 2, idle: 2 },
    { kind: 'partition', host: 'n2', hits: 2, idle: 2 },
  ]);
  expect(operations.reduce((sum, { ok }) => sum + ok, 0)).toBe(
    outcomes.reduce((sum, outcome) => sum + outcome.operations.ok, 0),
  );
  const covered = files.find((candidate) => candidate.file.endsWith('recovers.ts'))!;
  const [start, restarted, worn] = ["size('boots')", "log('restarted')", "log('worn out')"].map(lineWith);
  expect(covered.lines).toEqual(expect.arrayContaining([start, restarted, worn]));
  expect(covered.faultFree).toContain(start);
  expect(covered.faultFree).not.toContain(restarted);
  expect(covered.faults).toContain(restarted);
  expect([...covered.faultFree, ...covered.faults]).not.toContain(worn);
}, 60_000);
