import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { type Result, reporters } from '../../../reports/index.ts';
import { buildFinding, judgeSweep } from '../../../sim/engine/index.ts';
import { writeWhole } from '../../../sim/sandbox/modules/whole-file.ts';
import { readReport } from '../../../sim/sweep/runner/report-file.ts';
import { loadedNamed, recorded } from '../../determinism/runs.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-report-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('a report that is too long for a string is written and read line by line', async () => {
  const { name, file, scenario, catalogue } = await loadedNamed('demo/small-quorum');
  const outcomes = await Promise.all(['1', '2', '3'].map((seed) => recorded({ scenario }, seed)));
  const result: Result = {
    sweep: { scenario: name, file, outcomes, ...judgeSweep({ scenario, catalogue }, outcomes) },
    scenario,
    wallMs: 1,
    seedsAsked: 3,
    nondeterministic: [],
    findings: outcomes.map((outcome) => ({
      ...buildFinding(scenario, outcome, catalogue),
      replay: 'x',
    })),
  };
  const report = { version: '1.0.0', results: [result], wallMs: 1 };
  const json = reporters.get('json')!;
  const path = join(folder, 'report.json');
  await writeWhole(
    path,
    [...json.lines!(report)].map((line) => `${line}\n`),
  );
  const text = readFileSync(path, 'utf8');
  expect(text).toBe(`${json.end(report, { palette: {} as never, nameWidth: 0 })}\n`);
  const whole = await readReport(path);
  expect(whole!.results).toHaveLength(3);
  expect(await readReport(path, 0)).toEqual(whole);
  writeFileSync(path, text.slice(0, text.indexOf('"sweeps"')));
  await expect(readReport(path, 0)).rejects.toThrow(SyntaxError);
  await expect(readReport(path)).rejects.toThrow(SyntaxError);
});
