/** The facts that checks need and have not got. */
import { distinctBy } from '../../sim/check/collections.ts';
import type { Finding, RunReason, Sweep } from '../../sim/engine/index.ts';
import { listed } from './faults.ts';

type MissingFacts = Extract<RunReason, { readonly type: 'missing-facts' }>;

type FactDescription = MissingFacts['facts'][number];

export const factNames = (facts: readonly FactDescription[]): string =>
  listed(facts.map(({ type }) => `'${type}'`));

/** A line of code that reports a fact. Ordinary programs have no host. */
export const reportingLine = ({ exportName, example, isState }: FactDescription, hasHost = true): string =>
  `${hasHost ? 'host.' : ''}report(${exportName}, ${isState ? `() => (${example})` : example});`;

export const missingFactsText = ({ check, facts }: MissingFacts): string =>
  `${check} needs the ${facts.length === 1 ? 'fact' : 'facts'} ${factNames(facts)}, which no machine has reported`;

/** For each fact: its type, who reports it, and a line to write. */
export function missingFactsAdvice(reasons: readonly RunReason[], hasHost: boolean): string[] {
  const facts = reasons.flatMap((reason) => (reason.type === 'missing-facts' ? reason.facts : []));
  return distinctBy(facts, ({ signature }) => signature).flatMap((fact) => [
    `${fact.signature}: ${fact.about}`,
    `  ${reportingLine(fact, hasHost)}`,
  ]);
}

/** The checks that reports would bring. Their facts follow, a line for each, unless it is still open which contract suits the system. */
export function offerLines({ unusedChecks = [] }: Pick<Sweep, 'unusedChecks'>): string[] {
  const offers = unusedChecks.filter(({ needs }) => needs.length > 0);
  const contracts = Map.groupBy(offers, ({ needs }) => needs[0]!.contract);
  return [...contracts].flatMap(([contract, some]) => {
    const facts = distinctBy(some.flatMap(({ needs }) => needs.map(({ signature }) => signature)));
    const start = `could also check: ${listed(some.map(({ check }) => check))}, if machines report`;
    if (contracts.size > 1) return `${start} their facts (see skerry list ${contract})`;
    return [
      `${start} ${facts.length === 1 ? 'this fact' : 'these facts'} (see skerry list ${contract})`,
      ...facts.map((fact) => `- ${fact}`),
    ];
  });
}

/** A mistake in the reports looks just like a bug. */
export function relianceTexts({ reliance }: Pick<Finding, 'reliance'>): string[] {
  if (reliance === undefined) return [];
  const { contract, unreported } = reliance;
  const absence = unreported === undefined ? '' : `, and none reported '${unreported}'`;
  return [
    `this rests on what machines reported${absence}; if they did something else, skerry list ${contract} says when to report each fact`,
  ];
}
