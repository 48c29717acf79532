/**
 * Explanations of known bugs, for review. Each failure is shrunk with a fixed number of runs, so the result is the
 * same on every machine.
 */
import { plainPalette } from '../../reports/palette.ts';
import { resultText } from '../../reports/text.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { buildFinding, judgeSweep, shrink, type Trial } from '../../sim/index.ts';
import { loadedNamed, outcomeOf } from '../determinism/runs.ts';
import { transcript } from '../transcripts/transcript.ts';

const trial: Trial = (own, seed, record, replay) =>
  outcomeOf(own, seed, { record, ...(replay && { replay }) });

// `replay lessons/redlock-pause 400 runs`: the first seed that its scenario pins. `60 columns ascii` may follow.
transcript('reports/counterexamples', async (script) => {
  const [, name = '', runs = '', columns] =
    /^replay (\S+) (\d+) runs(?: (\d+) columns ascii)?$/.exec(script.join(' ')) ?? [];
  const { scenario } = await loadedNamed(name);
  const outcome = await trial(scenario, scenario.seeds[0]!, 'full');
  const budget = { runs: Number(runs) };
  const shrunk = await shrink(scenario, outcome, trial, { catalogue, nowMs: () => 0, budget });
  const finding = {
    ...buildFinding(scenario, outcome, catalogue.checks, shrunk),
    replay: `skerry replay ${name} --seed ${outcome.seed}`,
  };
  const passing = { ...scenario, expect: { verdict: 'passed' } } as const;
  const sweep = { scenario: name, file: name, outcomes: [outcome], ...judgeSweep(passing, [outcome]) };
  const result = {
    sweep,
    scenario: passing,
    wallMs: 0,
    seedsAsked: 1,
    findings: [finding],
    nondeterministic: [],
  };
  return resultText(
    { ...result, replay: { isExpected: false } },
    {
      palette: plainPalette,
      nameWidth: name.length,
      ...(columns !== undefined && { columns: Number(columns), isAscii: true }),
    },
  );
});
