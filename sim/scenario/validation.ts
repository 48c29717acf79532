/** What can be wrong with the entries of a module. Users may write them in plain JavaScript, so nothing is certain. */
import type { Protocol } from '../../protocols/protocol.ts';
import { flawOfPrefixes } from './hosts.ts';

/** The keys of a scenario's `workload` section that are not options of the workload. */
export const workloadKeys = [
  ...(['type', 'clients', 'rate', 'keys', 'script', 'requests', 'model'] as const),
] as const;

type Properties = Readonly<Record<string, unknown>>;
type Shape = Readonly<Record<string, 'string' | 'number' | 'function' | 'object'>>;

/** The first flaw of what a module exports; undefined if there is none. */
export function flawOfModule(module: object): string | undefined {
  const { protocols, workloads, checks, models } = module as Properties;
  return (
    flawOfList('protocols', protocols, flawOfProtocol) ??
    flawOfList('workloads', workloads, flawOfWorkload) ??
    flawOfList('checks', checks, flawOfCheck) ??
    flawOfList('models', models, (model) => flawOf('model', model, { about: 'string', step: 'function' }))
  );
}

function flawOfList(
  name: string,
  list: unknown,
  flawOfEntry: (entry: unknown) => string | undefined,
): string | undefined {
  if (list === undefined) return undefined;
  return Array.isArray(list) ? firstOf(list, flawOfEntry) : `its export "${name}" is not an array`;
}

export function flawOfProtocol(protocol: unknown): string | undefined {
  const flaw = flawOf('protocol', protocol, {
    about: 'string',
    options: 'object',
    roles: 'object',
    clients: 'object',
  });
  if (flaw !== undefined) return flaw;
  const { name, roles, options } = protocol as { name: string; roles: Properties; options: Properties };
  const called = `protocol "${name}"`;
  if (Object.keys(roles).length === 0) return `${called} has no role`;
  const roleFlaw = firstOf(Object.entries(roles), ([role, value]) => {
    const shape = { prefix: 'string', count: 'number', program: 'function' } as const;
    return flawOf('role', { name: role, ...(value as object) }, shape);
  });
  const flawOfNames = roleFlaw ?? flawOfPrefixes(roles as Protocol['roles']);
  return flawOfNames === undefined ? flawOfOptions(called, options) : `${called}: ${flawOfNames}`;
}

function flawOfWorkload(workload: unknown): string | undefined {
  const flaw = flawOf('workload', workload, {
    about: 'string',
    needs: 'object',
    options: 'object',
    checks: 'object',
    program: 'function',
  });
  if (flaw !== undefined) return flaw;
  const { name, options } = workload as { name: string; options: Properties };
  const clash = workloadKeys.find((key) => Object.hasOwn(options, key));
  if (clash !== undefined) return `workload "${name}" cannot have an option called "${clash}"`;
  return flawOfOptions(`workload "${name}"`, options);
}

function flawOfCheck(check: unknown): string | undefined {
  const flaw = flawOf('check', check, { about: 'string', kind: 'string' });
  if (flaw !== undefined) return flaw;
  const { name, kind, options = {} } = check as { name: string; kind: string; options?: Properties };
  const called = `check "${name}"`;
  switch (kind) {
    case 'always':
    case 'sometimes':
    case 'finally':
      return flawOf('check', check, { start: 'function' }) ?? flawOfOptions(called, options);
    case 'eventually':
    case 'history':
      return flawOf('check', check, { judge: 'function' }) ?? flawOfOptions(called, options);
    default:
      return `${called} has an unknown kind, "${kind}"`;
  }
}

function flawOfOptions(called: string, options: Properties): string | undefined {
  const types: readonly unknown[] = ['duration', 'integer', 'share', 'flag', 'choice'];
  return firstOf(Object.entries(options), ([name, option]) =>
    types.includes((option as { readonly type?: unknown } | null)?.type)
      ? undefined
      : `${called}: option "${name}" has no known type`,
  );
}

/** What to write, where the type alone does not say it. */
const examples: Properties = {
  needs:
    "needs: clientKind('…') with a name from the protocol's `clients`, and clientKind imported from skerry",
  start: 'start: (options) => ({ observe(observation) { … } })',
  judge: 'judge: ({ history }, options) => held',
  program: 'program: (…) => async (host) => { … }',
};

/** The first property that an entry lacks, or that has the wrong type. */
function flawOf(noun: string, entry: unknown, shape: Shape): string | undefined {
  const properties = (entry ?? {}) as Properties;
  const { name } = properties;
  if (typeof name !== 'string') return `a ${noun} has no "name"`;
  const wrong = Object.keys(shape).find((key) => typeof (properties[key] ?? undefined) !== shape[key]);
  if (wrong === undefined) return undefined;
  const [found, type] = [properties[wrong] ?? undefined, shape[wrong]!];
  const problem = found === undefined ? `has no "${wrong}"` : `has a ${typeof found} as "${wrong}"`;
  const expected = examples[wrong] ?? `${type === 'object' ? 'an' : 'a'} ${type}`;
  return `${noun} "${name}" ${problem}; expected ${expected}`;
}

function firstOf<T>(
  entries: readonly T[],
  flawOfEntry: (entry: T) => string | undefined,
): string | undefined {
  for (const entry of entries) {
    const flaw = flawOfEntry(entry);
    if (flaw !== undefined) return flaw;
  }
  return undefined;
}
