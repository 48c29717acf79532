/** Runs small protocols as those of a user, with scenarios that say next to nothing. */

import type { Protocol } from '../../../../protocols/protocol.ts';
import { catalogue as builtIn } from '../../../../scenarios/catalogue.ts';
import {
  buildFinding,
  type Finding,
  type Outcome,
  parseScenario,
  shrink,
  type Trial,
  withModule,
} from '../../../../sim/engine/index.ts';
import { makePump } from '../../../../sim/sandbox/guards/pump.ts';
import { Profiles } from '../../../profiles.ts';

const pump = await makePump({});

export function parsed(protocol: Protocol, lines: string) {
  const added = withModule(builtIn, './own.ts', { protocol });
  if (!added.ok) throw new Error(added.message);
  const { catalogue } = added;
  const text = `schema: 1\nname: own\nprotocol: ./own.ts\n${lines}`;
  return { catalogue, ...parseScenario(text, { file: 'own.yaml', catalogue }) };
}

export function subject(protocol: Protocol, lines: string) {
  const parsing = parsed(protocol, lines);
  if (!parsing.ok) throw new Error(JSON.stringify(parsing.problems));
  const { scenario, catalogue } = parsing;
  const profiles = new Profiles();
  const trial: Trial = (other, seed, record, replay) =>
    profiles.simulate(other, seed, catalogue, pump, { record, ...(replay && { replay }) });

  /** The recorded runs of the first seeds of a strategy, up to one that fails. */
  async function runs(strategy: string, count: number, first = 1): Promise<Outcome[]> {
    const outcomes: Outcome[] = [];
    while (outcomes.length < count && outcomes.at(-1)?.verdict !== 'failed')
      outcomes.push(await trial(scenario, `${outcomes.length + first}+${strategy}`, 'full'));
    return outcomes;
  }

  /** The first failure among those, shrunk. */
  async function finding(
    strategy: string,
    count: number,
  ): Promise<(Finding & { check: string }) | undefined> {
    const outcome = (await runs(strategy, count)).at(-1)!;
    if (outcome.verdict !== 'failed') return undefined;
    const shrunk = await shrink(scenario, outcome, trial, {
      catalogue,
      nowMs: () => 0,
      budget: { events: 100_000 },
    });
    return { check: outcome.violations[0]!.check, ...buildFinding(scenario, outcome, catalogue, shrunk) };
  }

  return { scenario, catalogue, runs, finding };
}
