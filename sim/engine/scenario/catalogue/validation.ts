/** Validates the entries of a module. Users may write them in plain JavaScript, so their types cannot be trusted. */
import type { Option } from '../../../../protocols/options.ts';
import type { Protocol, Role } from '../../../../protocols/protocol.ts';
import { hintFor, listed, nearest } from '../../../check/names/nearest.ts';
import { validatePrefixes } from '../hosts.ts';
import { readOptions, writeOption } from '../notation/options.ts';
import { checkClasses, stages, timingOfCheck } from './check-timing.ts';
import type { Check } from './content.ts';

type Properties = Readonly<Record<string, unknown>>;
type Shape = Readonly<Record<string, 'string' | 'number' | 'function' | 'object'>>;

/** The first validation error in what a module exports; undefined if there is none. */
export function validateModule(module: object): string | undefined {
  const { protocols, workloads, checks, models } = module as Properties;
  return (
    validateList('protocols', protocols, validateProtocol) ??
    validateList('workloads', workloads, validateWorkload) ??
    validateList('checks', checks, validateCheck) ??
    validateList('models', models, (model) =>
      validateShape('model', model, {
        about: 'string',
        step: 'function',
        isReadOnly: 'function',
        why: 'function',
      }),
    )
  );
}

function validateList(
  name: string,
  list: unknown,
  validateEntry: (entry: unknown) => string | undefined,
): string | undefined {
  if (list === undefined) return undefined;
  return Array.isArray(list) ? firstOf(list, validateEntry) : `its export "${name}" is not an array`;
}

export function validateProtocol(protocol: unknown): string | undefined {
  const error = validateShape('protocol', protocol, {
    about: 'string',
    options: 'object',
    roles: 'object',
    clients: 'object',
  });
  if (error !== undefined) return error;
  const { name, roles, options } = protocol as { name: string; roles: Properties; options: Properties };
  const called = `protocol "${name}"`;
  if (Object.keys(roles).length === 0) return `${called} has no role`;
  const roleError = firstOf(Object.entries(roles), ([role, value]) => {
    const shape = { prefix: 'string', count: 'number', program: 'function' } as const;
    return (
      validateShape('role', { name: role, ...(value as object) }, shape) ??
      validateFactory(role, value as Role)
    );
  });
  const nameError = roleError ?? validatePrefixes(roles as Protocol['roles']);
  return nameError === undefined ? validateOptions(called, options) : `${called}: ${nameError}`;
}

/** Whether the source is that of a program: it is async, or its parameter is called `host` or is used like one. */
function isProgram(source: string): boolean {
  const parameter = /^(?:[\w\s$]*\()?\s*(\w*)/.exec(source)![1]!;
  if (/^async\b/.test(source) || /^host\d*$/.test(parameter)) return true;
  const uses = new RegExp(
    String.raw`(?<![\w$.])${parameter}\.(on|expose|log|report|call|send|accept|mount)\(`,
  );
  // An inner function may have a parameter of the same name.
  const declarations = new RegExp(String.raw`\b${parameter}\s*(\)?\s*=>|\)\s*\{)`, 'g');
  return parameter !== '' && uses.test(source) && source.match(declarations)?.length === 1;
}

/** Rejects a role that gives the program itself (`program: server`) instead of a function that returns it (`program: () => server`). */
function validateFactory(role: string, { program }: Role): string | undefined {
  if (!isProgram(String(program))) return undefined;
  const name = ['', 'program'].includes(program.name) ? '(host) => { … }' : program.name;
  return `the "program" of role "${role}" must take the options and return the program; write program: () => ${name}`;
}

function validateWorkload(workload: unknown): string | undefined {
  const { name, options, model, checks } = (workload ?? {}) as {
    name: string;
    options: Properties;
    model?: unknown;
    checks?: unknown;
  };
  const error = validateShape('workload', workload, {
    about: 'string',
    needs: 'object',
    options: 'object',
    checks: 'object',
    handlers: 'function',
    generate: 'function',
  });
  if (error === undefined && model === undefined && Array.isArray(checks) && checks.includes('linearizable'))
    return `workload "${name}" has the check linearizable, but no model for it; name a built-in one or your own, as in model: 'counter'`;
  return error ?? validateOptions(`workload "${name}"`, options);
}

function validateCheck(check: unknown): string | undefined {
  const error = validateShape('check', check, { about: 'string', kind: 'string' });
  if (error !== undefined) return error;
  const { name, kind, options = {} } = check as { name: string; kind: string; options?: Properties };
  const called = `check "${name}"`;
  const mistake = validateOptions(called, options) ?? validateCheckTiming(called, check as Check);
  if (mistake !== undefined) return mistake;
  switch (kind) {
    case 'always':
    case 'sometimes':
    case 'finally':
      return validateShape('check', check, { start: 'function' });
    case 'eventually':
    case 'history':
      return validateShape('check', check, { judge: 'function' });
    default:
      return `${called} has an unknown kind, "${kind}"; ${hintFor(kind, ['always', 'sometimes', 'finally', 'eventually', 'history'])}`;
  }
}

function validateCheckTiming(called: string, check: Check): string | undefined {
  if (check.timing === undefined) return undefined;
  const timing = { ...timingOfCheck(check) };
  const { class: checkClass, due, timeoutMs = 0, severity = 'data' } = timing;
  if (!checkClasses.includes(checkClass))
    return `${called} has an unknown class, "${checkClass}"; ${hintFor(String(checkClass), checkClasses)}`;
  if (severity !== 'data' && severity !== 'error')
    return `the severity of ${called} must be "data" or "error", not "${severity}"`;
  if (!Array.isArray(due) || due.every((stage) => stage === 'right-clocks'))
    return `${called} is never due; write timing: { class: 'liveness', due: ['reads'], timeoutMs: 100_000 }, or the like`;
  const unknown = due.find((stage) => !stages.includes(stage));
  if (unknown !== undefined)
    return `${called} is due at an unknown stage, "${unknown}"; ${hintFor(String(unknown), stages)}`;
  if (Number.isFinite(timeoutMs) && timeoutMs >= 0) return undefined;
  return `the timeoutMs of ${called} must be a finite number of milliseconds, not ${timeoutMs}`;
}

function validateOptions(called: string, options: Properties): string | undefined {
  const types: readonly unknown[] = ['duration', 'integer', 'share', 'flag', 'choice', 'text'];
  return firstOf(Object.entries(options), ([name, option]) =>
    types.includes((option as { readonly type?: unknown } | null)?.type)
      ? validateOption(`${called}: option "${name}"`, option as Option)
      : `${called}: option "${name}" has no known type; expected ${listed(types as string[], 'or')}`,
  );
}

function validateOption(called: string, option: Option): string | undefined {
  if (option.type === 'choice' && !Array.isArray(option.of))
    return `${called} does not list its values; write of: ['first', 'second']`;
  if ('min' in option && 'max' in option && option.min! > option.max!)
    return `${called} has a "min" of ${option.min}, which is above its "max" of ${option.max}`;
  return validateVaries(called, option);
}

function validateVaries(called: string, option: Option): string | undefined {
  const { varies = false } = option;
  if (typeof varies === 'boolean') return undefined;
  if (!Array.isArray(varies))
    return `${called} has an invalid "varies"; expected true, false or a list of values`;
  return firstOf(varies, (value) => {
    const { issues } = readOptions({ value: writeOption(option, value) }, { value: option }, []);
    return issues[0] && `${called} has an invalid entry in "varies": ${issues[0].message}`;
  });
}

/** Examples for error messages, for the properties whose type alone is not helpful. */
const examples: Properties = {
  needs:
    "needs: clientKind('…') with a name from the protocol's `clients`, and clientKind imported from skerry",
  start: 'start: (options) => ({ observe(observation) { … } })',
  judge: 'judge: ({ history }, options) => passed',
  isReadOnly: "isReadOnly: ({ f }) => f === 'get'",
  why: "why: (state) => 'is impossible in the state ' + JSON.stringify(state)",
  options: 'a table of options, or options: {}',
  roles: "roles: { server: { prefix: 'n', count: 3, program: () => server } }",
  clients: 'clients: storeContract.clients(client), with a contract from skerry/contracts, or clients: {}',
  prefix: "prefix: 'n', for machines that are called n1, n2 and so on",
  program: 'program: (…) => async (host) => { … }',
  handlers:
    'handlers: ({ client, operate }) => ({ get: (command) => operate(command, async () => ({ value: await client.get() })) })',
  generate: "async generate(ask, { think }) { for (;;) { await think(); await ask({ f: 'get' }); } }",
};

/** The first property that an entry lacks, or that has the wrong type. */
function validateShape(noun: string, entry: unknown, shape: Shape): string | undefined {
  const properties = (entry ?? {}) as Properties;
  const { name } = properties;
  if (typeof name !== 'string') return `a ${noun} has no "name"`;
  const wrong = Object.keys(shape).find((key) => typeof (properties[key] ?? undefined) !== shape[key]);
  if (wrong === undefined) return undefined;
  const [found, type] = [properties[wrong] ?? undefined, shape[wrong]!];
  const misnamed = Object.keys(properties).find(
    (key) => key !== 'name' && !(key in shape) && nearest(key, [wrong]),
  );
  const lack = misnamed === undefined ? `has no "${wrong}"` : `has "${misnamed}" instead of "${wrong}"`;
  const problem = found === undefined ? lack : `has a ${typeof found} as "${wrong}"`;
  const expected = examples[wrong] ?? `${type === 'object' ? 'an' : 'a'} ${type}`;
  return `${noun} "${name}" ${problem}; expected ${expected}`;
}

function firstOf<T>(
  entries: readonly T[],
  validateEntry: (entry: T) => string | undefined,
): string | undefined {
  for (const entry of entries) {
    const error = validateEntry(entry);
    if (error !== undefined) return error;
  }
  return undefined;
}
