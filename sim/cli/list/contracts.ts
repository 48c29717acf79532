/** What `skerry list` says about contracts, and about what a check needs from a protocol. */

import type { FactKind } from '../../../protocols/building-blocks/fact.ts';
import type { Contract } from '../../../protocols/contracts/index.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { factNames, reportingLine, wrapped } from '../../../reports/index.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { alerts } from '../../../scenarios/general/alerts.ts';
import { fieldChecks } from '../../../scenarios/general/fields.ts';
import { distinctBy } from '../../check/collections.ts';
import { type Check, listed, type NearMissRule, type Workload } from '../../engine/index.ts';
import { type ListStyle, paragraph, section } from './layout.ts';

export function contractPage(contract: Contract<unknown>, layout: ListStyle): string[] {
  const workload = catalogue.workloads.get(contract.workload)!;
  const { name, about, checks: defaults } = workload;
  const rows = [...catalogue.checks.values()].flatMap((check) => {
    const needs = neededFrom(contract, check, defaults.includes(check.name));
    return needs === undefined ? [] : [[check.name, needs] as const];
  });
  return [
    ...paragraph(`Workload: ${name} (${about})`, layout),
    ...paragraph(clientText(workload), layout),
    ...factSection(Object.values(contract.facts), layout),
    ...section('Checks, and what they need', rows, layout),
    ...section(
      'Near misses, to which the search returns',
      nearMissesOf(contract).map(({ name, about }) => [name, about] as const),
      layout,
    ),
    '',
    `Start from it: ${layout.palette.command(`skerry init NAME --from ${contract.name}`)}`,
  ];
}

function nearMissesOf({ name }: Contract<unknown>): NearMissRule[] {
  const readers = new Set([...catalogue.checks.values()].flatMap(({ facts }) => facts?.reader ?? []));
  return [...readers].flatMap(({ kinds, nearMisses = [] }) =>
    nearMisses.filter(({ contracts = [kinds[0]!.contract] }) => contracts.includes(name)),
  );
}

function clientText({ calls = [], uses, options }: Workload): string {
  const needed = uses?.(defaultsOf(options)) ?? calls;
  const others = calls.filter((method) => !needed.includes(method));
  if (needed.length === 0) return `The client needs ${listed(others, 'or')}.`;
  const also = others.length === 0 ? '' : ` The workload can also use ${listed(others)}.`;
  return `By default, the client needs ${listed(needed)}.${also}`;
}

/** Undefined if the check does not belong to the contract. */
function neededFrom(
  contract: Contract<unknown>,
  { facts, protocols }: Check,
  isDefault: boolean,
): string | undefined {
  if (protocols !== undefined) return undefined;
  if (facts === undefined) return isDefault ? 'only clients' : undefined;
  const withinContract = facts.needs.filter((kinds) =>
    kinds.every((kind) => kind.contract === contract.name),
  );
  if (withinContract.length === 0) return undefined;
  return alternatives(withinContract) + (isDefault ? '' : '; applies only if the scenario lists it');
}

/** What a protocol must do for a check to apply. */
export function needsOf(check: Check, layout: ListStyle): string[] {
  const { facts, protocols, everywhere } = check;
  if (protocols !== undefined)
    return paragraph(`It reads what built-in servers expose, and fits only ${listed(protocols)}.`, layout);
  if (facts !== undefined) {
    const kinds = distinctBy(facts.needs.flat());
    const names = distinctBy(kinds.map(({ contract }) => contract));
    const from = `the ${names.length === 1 ? 'contract' : 'contracts'} ${listed(names)}`;
    return [
      ...paragraph(
        `It needs machines to report ${alternatives(facts.needs)}, of ${from} (see skerry list ${names[0]}).`,
        layout,
      ),
      ...factSection(kinds, layout),
    ];
  }
  if ([...fieldChecks, alerts].includes(check))
    return paragraph(
      'It needs machines to expose the fields that the scenario names, with host.expose.',
      layout,
    );
  return everywhere
    ? []
    : paragraph('Clients alone are enough: servers need not report or expose anything.', layout);
}

const alternatives = (needs: readonly (readonly FactKind[])[]): string => listed(needs.map(factNames), 'or');

function factSection(kinds: readonly FactKind[], { palette, columns }: ListStyle): string[] {
  if (kinds.length === 0) return [];
  const lines = kinds.flatMap((kind) => [
    '',
    `  ${wrapped(kind.signature, 6, 2, columns)}`,
    `    ${wrapped(kind.about, 4, 4, columns)}`,
    `    ${palette.command(wrapped(reportingLine(kind), 6, 4, columns))}`,
  ]);
  return ['', palette.strong('Facts'), ...lines.slice(1)];
}
