/** Lets tests show plain facts to the checks of contracts, with the functions of ../check/watched.ts. */
import type { Fact, FactKind } from '../../protocols/building-blocks/fact.ts';
import type { OptionValues } from '../../protocols/options.ts';
import type { Observation } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';

/** What a machine reports in one turn: a list of facts, or that and what it exposes afterwards. */
type Turn = readonly Mounted[] | { readonly facts: readonly Mounted[]; readonly exposed: unknown };
type Mounted = Fact & { readonly mount?: string };

/** These facts, as reported through a mount. */
export const inMount = (name: string, ...facts: readonly Fact[]): Mounted[] =>
  facts.map((fact) => ({ ...fact, mount: `${name}/` }));

/** The same checks, but those that read facts take a `Turn` as the state of an observation, and pass it through their reader. */
export const takingFacts = (checks: readonly Check[]): Check[] =>
  checks.map((check) => {
    if (check.facts === undefined || !('start' in check)) return check;
    const { reader } = check.facts;
    const start = (options: OptionValues) => {
      const watcher = check.start(options);
      const read = reader.start();
      const observe = (observation: Observation) => {
        const turn = (observation.state ?? []) as Turn;
        const { facts, exposed } = 'facts' in turn ? turn : { facts: turn, exposed: undefined };
        const reports = facts.flatMap((fact) => reportsOf(fact, reader.kinds));
        const state = observation.up ? read(reports, { ...observation, state: exposed }) : undefined;
        return watcher.observe({ ...observation, state });
      };
      return { ...watcher, observe };
    };
    return { ...check, start } as Check;
  });

/** Like a run, it drops a fact that the reader has not asked for, and refuses an invalid one. */
function reportsOf({ mount = '', ...fact }: Mounted, kinds: readonly FactKind[]) {
  const kind = kinds.find(({ type }) => type === fact.type);
  const problem = kind?.problemOf(fact);
  if (problem !== undefined) throw new TypeError(`in the fact '${fact.type}', ${problem}`);
  return kind === undefined ? [] : [{ kind, fact, mount }];
}
