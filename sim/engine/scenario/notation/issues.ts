/** Turns zod's issues into skerry's problems. It uses their fields, because zod's messages depend on its locale. */
import * as z from 'zod';
import { spelledAsKnown } from '../../../check/names/letter-case.ts';
import { hintFor, listed, nearest } from '../../../check/names/nearest.ts';
import { isMap } from '../../../check/plain.ts';
import { formatPath, type Issue, type Path, type ProblemDetails } from '../problem.ts';
import { type Notation, notText, nounOf, shown } from './units.ts';

/** What zod passes to refinements and transformations. */
export type Context = z.core.$RefinementCtx;

/** Information about a schema that zod's issues lack. */
interface Facts {
  /** The valid names of an enum, or keys of a map. */
  readonly known?: readonly string[];
  /** What the names stand for: `unknown target "leadr"`. */
  readonly noun?: string;
  /** What can be written instead of a name. */
  readonly otherwise?: string;
  /** A map must have exactly one of these keys. */
  readonly choice?: { readonly noun: string; readonly keys: readonly string[] };
  /** The notation of a text with a unit. */
  readonly notation?: Notation;
}

type ZodIssue = z.core.$ZodIssue & { readonly facts?: Facts };

/** Adds facts to the issues that zod reports about a value itself, not about its parts. */
export const withFacts = <S extends z.ZodType>(schema: S, facts: Facts): S =>
  schema.superRefine(
    (_, { issues }) => {
      for (const issue of issues) if ((issue.path ?? []).length === 0) issue.facts ??= facts;
    },
    { when: () => true },
  );

/** Reports a problem with a value, or with the part of it at `path`. */
export function report(context: Context, problem: ProblemDetails, path: (string | number)[] = []): void {
  const { message } = problem;
  context.issues.push({ code: 'custom', message, path, params: problem, input: context.value });
}

/** Like `report`, but returns a value that a transformation can use in place of its result. */
export function reject(context: Context, problem: ProblemDetails, path?: (string | number)[]): never {
  report(context, problem, path);
  return z.NEVER;
}

/**
 * A transformation that is skipped if the value has problems. zod would call it for maps with unknown keys, in which
 * other values may be missing.
 */
export const whenValid =
  <I, O>(transform: (value: I, context: Context) => O) =>
  (value: I, context: Context): O =>
    context.issues.length > 0 ? z.NEVER : transform(value, context);

/** Checks the part of a scenario at `path`. */
export function check<S extends z.ZodType>(
  schema: S,
  value: unknown,
  path: Path,
): { data: z.output<S> | undefined; issues: Issue[] } {
  const result = schema.safeParse(value, { reportInput: true });
  if (result.success) return { data: result.data, issues: [] };
  return { data: undefined, issues: result.error.issues.flatMap((issue) => issuesOf(issue, path)) };
}

function issuesOf(issue: ZodIssue, above: Path): Issue[] {
  const path = [...above, ...issue.path.filter((step) => typeof step !== 'symbol')];
  const { input, facts = {} } = issue;
  if (issue.code === 'custom') return [{ ...(issue.params as ProblemDetails), path }];
  if (issue.code === 'unrecognized_keys')
    return issue.keys.map((key) => unexpectedKey(key, input, facts, path));
  if (issue.code === 'invalid_union' && issue.discriminator !== undefined) {
    return [ofDiscriminator(issue, path)];
  }
  const subject = subjectOf(path);
  if (input === undefined) return [{ path, code: 'missing', message: `${subject} is missing` }];
  if (input === null) return [{ path, code: 'missing', message: `${subject} has no value` }];
  switch (issue.code) {
    case 'invalid_union':
      return ofUnion(issue, path);
    case 'invalid_value':
    case 'invalid_type':
      if (facts.noun !== undefined) {
        return [unknownName(facts.noun, input, facts.known ?? [], path, facts.otherwise)];
      }
      if (facts.notation !== undefined) return [{ path, ...notText(facts.notation, input) }];
      return [unexpected(input, expectedBy(issue), path)];
    case 'too_small': {
      const min = Number(issue.minimum);
      return [{ path, code: 'out-of-range', min, message: outOfRange(subject, issue, 'least', min) }];
    }
    case 'too_big': {
      const max = Number(issue.maximum);
      return [{ path, code: 'out-of-range', max, message: outOfRange(subject, issue, 'most', max) }];
    }
    default:
      return [{ path, code: 'invalid-value', expected: [], message: `${subject} is not valid` }];
  }
}

const unexpected = (input: unknown, expected: readonly string[], path: Path): Issue => ({
  path,
  code: 'invalid-value',
  expected,
  message: `${subjectOf(path)} must be ${listed(expected.map(inWords), 'or')}, not ${shown(input)}`,
});

/** Reports the problems of the likeliest variant: among those for this type of value, the one with the fewest unknown keys. */
function ofUnion(issue: z.core.$ZodIssueInvalidUnion, path: Path): Issue[] {
  const variant = issue.errors
    .filter((errors) => !errors.some(isOfOtherType))
    .sort((left, right) => countUnknownKeys(left) - countUnknownKeys(right))[0];
  if (variant !== undefined) return variant.flatMap((inner) => issuesOf(inner, path));
  const inner = leaves(issue);
  const notation = inner.find(({ facts }) => facts?.notation !== undefined)?.facts?.notation;
  if (notation !== undefined && typeof issue.input === 'number') {
    return [{ path, ...notText(notation, issue.input) }];
  }
  return [unexpected(issue.input, [...new Set(inner.flatMap(expectedBy))], path)];
}

const countUnknownKeys = (errors: readonly ZodIssue[]): number =>
  errors.flatMap((issue) => (issue.code === 'unrecognized_keys' && issue.path.length === 0 ? issue.keys : []))
    .length;

/** Whether an issue says that the value is of a type for which the schema is not meant. */
function isOfOtherType(issue: ZodIssue): boolean {
  if (issue.path.length > 0) return false;
  if (issue.code === 'invalid_union') return issue.errors.every((errors) => errors.some(isOfOtherType));
  const isName = issue.facts?.noun !== undefined && typeof issue.input === 'string';
  return issue.code === 'invalid_type' || (issue.code === 'invalid_value' && !isName);
}

/** The issues of a union and of the unions in it. */
const leaves = (issue: ZodIssue): ZodIssue[] =>
  issue.code === 'invalid_union' ? issue.errors.flat().flatMap(leaves) : [issue];

function expectedBy(issue: ZodIssue): readonly string[] {
  if (issue.facts?.notation !== undefined) return [issue.facts.notation];
  if (issue.facts?.noun !== undefined) return ['name'];
  if (issue.code === 'invalid_value') return issue.values.map(String);
  if (issue.code !== 'invalid_type') return [];
  return types[issue.expected] ?? [issue.expected];
}

/** zod's names of types as ours. */
const types: Readonly<Record<string, readonly string[]>> = {
  object: ['map'],
  record: ['map'],
  array: ['list'],
  tuple: ['list'],
  string: ['text'],
  int: ['integer'],
  boolean: ['true', 'false'],
};

const typesInWords: Readonly<Record<string, string>> = {
  map: 'a map',
  list: 'a list',
  number: 'a number',
  integer: 'a whole number',
  name: 'a name',
};

const inWords = (expected: string): string => typesInWords[expected] ?? nounOf(expected) ?? expected;

/** Distributions are the only discriminated union. */
function ofDiscriminator(issue: z.core.$ZodIssueInvalidUnion, path: Path): Issue {
  const { discriminator = '', input } = issue;
  const known = 'options' in issue ? (issue.options ?? []).map(String) : [];
  const name = isMap(input) ? input[discriminator] : undefined;
  if (name !== undefined) return unknownName('distribution', name, known, path);
  const hint = `${hintFor('', known)}, as in { dist: uniform, min: 1ms, max: 50ms }`;
  return { path, code: 'missing', message: `${discriminator} is missing`, hint };
}

export function unknownName(
  noun: string,
  value: unknown,
  known: readonly string[],
  path: Path,
  otherwise?: string,
): Issue {
  if (typeof value === 'object') {
    const message = `a ${noun} must be a name, not ${shown(value)}`;
    return { path, code: 'invalid-value', expected: ['name'], message, hint: hintFor('', known) };
  }
  const name = String(value);
  const suggestion = nearest(name, known);
  return {
    path,
    code: 'unknown-name',
    name,
    known,
    suggestion,
    message: `unknown ${noun} ${shown(value)}`,
    hint:
      otherwise === undefined || suggestion !== undefined
        ? hintFor(name, known)
        : hintFor('', [...known, otherwise]),
  };
}

export const unknownKey = (path: Path, key: string, known: readonly string[]): Issue => ({
  path: [...path, key],
  at: 'key',
  code: 'unknown-key',
  name: key,
  known,
  suggestion: nearest(key, known),
  message: `unknown key "${key}"`,
  hint: hintFor(key, known),
});

/**
 * The issue for an unknown key. If the map lacks the key that gives its kind, such as `kill` in a fault, the unknown key was probably meant
 * as that one, and is reported as an unknown kind.
 */
function unexpectedKey(key: string, map: unknown, { known = [], choice }: Facts, path: Path): Issue {
  const isUndecided = choice !== undefined && isMap(map) && !choice.keys.some((name) => name in map);
  const isKind = isUndecided && choice.keys.includes(spelledAsKnown(key, choice.keys));
  if (!isUndecided || (!isKind && nearest(key, known) !== undefined)) return unknownKey(path, key, known);
  return { ...unknownName(choice.noun, key, choice.keys, [...path, key]), at: 'key' };
}

function outOfRange(
  subject: string,
  { origin, input }: { readonly origin: string; readonly input?: unknown },
  side: 'least' | 'most',
  limit: number,
): string {
  if (origin === 'array')
    return `${subject} must have at ${side} ${limit} ${limit === 1 ? 'entry' : 'entries'}`;
  if (origin !== 'string') return `${subject} must be at ${side} ${limit}, not ${shown(input)}`;
  if (side === 'least' && limit === 1) return `${subject} must not be empty`;
  return `${subject} must have at ${side} ${limit} characters`;
}

/** The last key of a path with its indexes: `nodes`, `faults[0]`, `groups[1][0]`. */
function subjectOf(path: Path): string {
  const name = path.findLastIndex((step) => typeof step === 'string');
  return name < 0 ? 'the scenario' : formatPath(path.slice(name));
}
