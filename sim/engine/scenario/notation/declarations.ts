/** Validates what the protocols of a scenario declare. Users may write that in plain JavaScript, so its types cannot be trusted. */

import * as z from 'zod';
import type { Part } from '../../../../protocols/building-blocks/system.ts';
import type { Guarantees } from '../../../../protocols/guarantees.ts';
import { isMap } from '../../../check/plain.ts';
import { assumes } from '../assumptions.ts';
import type { Catalogue } from '../catalogue/catalogue.ts';
import { faultList } from '../faults/nemesis.ts';
import { assumptionsOf, configuredParts, conflictIn, guaranteesOf, ownWorkloadOf } from '../guarantees.ts';
import { countsFor } from '../hosts.ts';
import { type Machines, shortForm, soleProtocol, unnamed } from '../machines/spec.ts';
import type { Issue, Path } from '../problem.ts';
import { check, unknownName } from './issues.ts';
import { readOptions } from './options.ts';
import { checkList, type Sections } from './schema.ts';
import type { DataMap } from './source.ts';
import { map, optionValue } from './values.ts';

const guarantees = map({
  workload: z.record(z.string(), optionValue).optional(),
  operations: z.array(z.string()).optional(),
  checks: checkList.min(1).optional(),
  faults: faultList.optional(),
  notGuaranteed: z.record(z.string(), z.string()).optional(),
} satisfies Record<keyof Guarantees, z.ZodType>);

/** The entries of `machines`, or the one that the short form stands for. */
export const machinesIn = ({ protocol, machines }: Sections): Machines | undefined =>
  protocol === undefined ? machines : shortForm(protocol);

/**
 * The protocols of a scenario that is being read. Those with a mistake in their declarations are left out.
 * @param written the file as data, which shows where a conflict between options comes from
 */
export function readDeclarations(
  sections: Sections,
  written: DataMap,
  catalogue: Catalogue,
): { readonly parts: readonly Part[]; readonly issues: readonly Issue[] } {
  const machines = machinesIn(sections) ?? {};
  const sole = catalogue.protocols.get(soleProtocol(machines)?.protocol ?? '');
  const options = readOptions(sections.options ?? {}, sole?.options ?? {}, []);
  const nodes = countsFor(sole?.roles ?? {}, sections.nodes) ?? {};
  const issues: Issue[] = [];
  const parts = configuredParts({ machines, options: options.values, nodes }, catalogue).filter((part) => {
    try {
      const mistakes = mistakesOf(part, catalogue);
      // Skip conflicts if an option is invalid. That option has fallen back to its default, which the user never meant to combine with the
      // others.
      issues.push(...mistakes, ...(options.issues.length === 0 ? conflictsOf(part, written) : []));
      return mistakes.length === 0;
    } catch (error) {
      issues.push(inDeclaration(part, 'declarations', { message: `a function threw ${String(error)}` }));
      return false;
    }
  });
  return { parts, issues };
}

const entryOf = ({ name }: Part): Path => (name === unnamed ? [] : ['machines', name]);

/** A problem with what a protocol declares under this key. It points at the line that names the protocol. */
export const inDeclaration = (
  part: Part,
  key: string,
  { message, hint }: Pick<Issue, 'message' | 'hint'>,
): Issue => ({
  path: [...entryOf(part), 'protocol'],
  code: 'invalid-value',
  expected: [key],
  message: `in the ${key} of "${part.protocol.name}": ${message}`,
  ...(hint && { hint }),
});

function mistakesOf(part: Part, catalogue: Catalogue): Issue[] {
  const { issues } = check(guarantees, guaranteesOf(part), ['guarantees']);
  return [
    ...check(assumes.optional(), assumptionsOf(part), ['assumes']).issues.map((issue) =>
      inDeclaration(part, 'assumes', issue),
    ),
    ...(issues.length > 0 ? issues : workloadMistakesOf(part, catalogue)).map((issue) =>
      inDeclaration(part, 'guarantees', issue),
    ),
  ];
}

function workloadMistakesOf(part: Part, catalogue: Catalogue): Pick<Issue, 'message' | 'hint'>[] {
  const { workload: { type, ...options } = {}, operations } = guaranteesOf(part);
  const workload = ownWorkloadOf(part, catalogue);
  if (workload === undefined) {
    if (type === undefined) return [];
    const { needs } = catalogue.workloads.get(String(type)) ?? {};
    return needs === undefined
      ? [unknownName('workload', String(type), [...catalogue.workloads.keys()], [])]
      : [
          {
            message: `the workload "${type}" needs a ${needs.name} client`,
            hint: 'add one, or name another workload',
          },
        ];
  }
  const { operations: known = operations ?? [], weights = {} } = workload;
  const unknown = (operations ?? []).filter((f) => !known.includes(f));
  if (unknown.length > 0) return unknown.map((f) => unknownName('operation', f, known, []));
  const lacking = known.filter((f) => operations?.includes(f) === false && !(f in weights));
  return [
    ...readOptions(options, workload.options, []).issues,
    ...lacking.map((f) => ({
      message: `the workload "${workload.name}" cannot do without ${f}`,
      hint: 'add it to operations',
    })),
  ];
}

function conflictsOf(part: Part, written: DataMap): Issue[] {
  const conflict = conflictIn(part);
  if (conflict === undefined) return [];
  const { options, message, hint } = conflict;
  const entry = part.name === unnamed ? written : (written.machines as Record<string, DataMap>)[part.name]!;
  const option = options.find((name) => isMap(entry.options) && name in entry.options);
  const place = option ? ['options', option] : [['nodes', 'count'].find((key) => key in entry) ?? 'protocol'];
  return [{ path: [...entryOf(part), ...place], code: 'conflict', message, hint }];
}
