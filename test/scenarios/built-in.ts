import { catalogue as builtIn } from '../../scenarios/catalogue.ts';
import { type Outcome, type Protocol, parseScenario } from '../../sim/engine/index.ts';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';

/**
 * One recorded run of a scenario with a built-in protocol.
 * @param changed takes the place of the built-in protocol that has its name
 */
export function runBuiltIn(text: string, seed = '1', changed?: Protocol): Promise<Outcome> {
  const catalogue = changed
    ? { ...builtIn, protocols: new Map([[changed.name, changed]]), builtInProtocols: new Set([changed]) }
    : builtIn;
  const parsed = parseScenario(text, { file: 'a.yaml', catalogue });
  if (!parsed.ok) throw new Error(parsed.problems[0]!.message);
  return runGuarded(parsed.scenario, seed, catalogue, { record: 'full' });
}
