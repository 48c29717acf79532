import { readFileSync } from 'node:fs';
import { Ajv } from 'ajv';
import { describe, expect, test } from 'vitest';
import type { Result } from '../../reports/index.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { buildFinding, judgeSweep } from '../../sim/engine/index.ts';
import { editorJsonSchema } from '../../sim/engine/scenario/index.ts';
import { loadedNamed } from '../determinism/runs.ts';
import { withPlugins } from '../load.ts';
import { failingRun } from '../zoo/pins.ts';
import { jsonReport } from './script.ts';

test('the build writes schema.json, with the keys of plug-ins', async () => {
  const written = JSON.parse(readFileSync(new URL('../../schema.json', import.meta.url), 'utf8'));
  expect(written).toEqual(JSON.parse(JSON.stringify(editorJsonSchema(await withPlugins(catalogue)))));
});

describe('report.schema.json', () => {
  const schema = JSON.parse(readFileSync(new URL('../../report.schema.json', import.meta.url), 'utf8'));
  const validate = new Ajv({ strict: false }).compile(schema);

  test('describes a report with a finding and its record', async () => {
    const loaded = await loadedNamed('zoo/raft-forgets-vote');
    const { name, file, scenario } = loaded;
    const outcome = await failingRun(loaded);
    const finding = { ...buildFinding(scenario, outcome, catalogue), replay: 'skerry replay x' };
    const sweep = {
      scenario: name,
      file,
      outcomes: [finding.outcome],
      ...judgeSweep({ scenario, catalogue }, [outcome]),
    };
    const result: Result = {
      sweep,
      scenario,
      wallMs: 1,
      seedsAsked: 1,
      findings: [finding],
      nondeterministic: [],
    };
    const written = JSON.parse(
      JSON.stringify(jsonReport({ version: '1.0.0', results: [result], wallMs: 1 })),
    );
    expect(written.findings[0].run.trace.length).toBeGreaterThan(100);
    validate(written);
    expect(validate.errors).toBeNull();
    delete written.findings[0].run.trace[0].seq;
    expect(validate(written)).toBe(false);
  });
});
