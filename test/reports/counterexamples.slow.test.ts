/**
 * Explanations of known bugs, for review. Each failure is shrunk with a fixed number of runs, so the result is the
 * same on every machine.
 */

import { expect } from 'vitest';
import { plainPalette } from '../../reports/palette.ts';
import { resultText } from '../../reports/terminal/text.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { buildFinding, judgeSweep, shrink, type Trial } from '../../sim/engine/index.ts';
import { loadedNamed, outcomeOf } from '../determinism/runs.ts';
import { transcript } from '../transcripts/transcript.ts';
import { failingRun } from '../zoo/pins.ts';

const trial: Trial = (variant, seed, record, replay) =>
  outcomeOf(variant, seed, { record, ...(replay && { replay }) });

/** These only add further protocols. The others each show a different kind of fault. */
const furtherExamples = /^replay zoo\//m;

// `replay presets/redlock-pause 400 runs`: the first seed that fails. `60 columns ascii` may follow.
transcript(
  'reports/counterexamples',
  async (script) => {
    const [, name = '', runs = '', columns] =
      /^replay (\S+) (\d+) runs(?: (\d+) columns ascii)?$/.exec(script.join(' ')) ?? [];
    const loaded = await loadedNamed(name);
    const { scenario } = loaded;
    const outcome = await failingRun(loaded);
    const budget = { runs: Number(runs) };
    const shrunk = await shrink(scenario, outcome, trial, { catalogue, nowMs: () => 0, budget });
    const finding = {
      ...buildFinding(scenario, outcome, catalogue, shrunk),
      replay: `skerry replay ${name} --seed ${outcome.seed}`,
    };
    const passing = { ...scenario, expect: { verdict: 'passed' } } as const;
    const sweep = {
      scenario: name,
      file: name,
      outcomes: [outcome],
      ...judgeSweep({ scenario: passing, catalogue }, [outcome]),
    };
    const result = {
      sweep,
      scenario: passing,
      wallMs: 0,
      seedsAsked: 1,
      findings: [finding],
      nondeterministic: [],
    };
    const text = resultText(
      { ...result, replay: { isExpected: false } },
      {
        palette: plainPalette,
        nameWidth: name.length,
        ...(columns !== undefined && { columns: Number(columns), isAscii: true }),
      },
    );
    expect(text).toContain(finding.replay);
    return `run ${outcome.fingerprint}\n${text}`;
  },
  furtherExamples,
);
