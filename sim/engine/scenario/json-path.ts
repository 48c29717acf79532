/**
 * Paths into JSON: JSONPath (RFC 9535), as the package jsonpath-rfc9535 evaluates it. Wherever a scenario names a part of an answer,
 * it may also write the short form `items.0.price`: names, indexes and `*` between dots, with or without the leading `$`.
 */
import { exec, type JsonValue } from 'jsonpath-rfc9535';
import parse from 'jsonpath-rfc9535/parser';
import { reject, whenValid } from './notation/issues.ts';
import { text } from './notation/values.ts';
import type { ProblemDetails } from './problem.ts';

/** The name of a field, or the index of an element. */
export type PathStep = string | number;

/** A value that a path selects, and the steps that lead to it. */
export interface Match {
  readonly steps: readonly PathStep[];
  readonly value: unknown;
}

/** One step of a path that has no other selectors than single names, indexes and wildcards. */
const plainStep = /(?:^|\.)([^.[\]'"]+)|\.?\[(?:(\d+)|(\*)|("(?:[^"\\]|\\.)*")|'([^'\\]*)')\]/gy;

/** The steps of such a path; undefined for any other. */
export function stepsOf(path: string): PathStep[] | undefined {
  const rest = path.replace(/^\$(?=$|[.[])/, '');
  const parts = [...rest.matchAll(plainStep)];
  if (parts.reduce((length, [part]) => length + part.length, 0) < rest.length) return undefined;
  return parts.map(([, name, index, wildcard, quoted, singleQuoted]) => {
    if (index !== undefined || /^\d+$/.test(name ?? '')) return Number(index ?? name);
    return quoted === undefined ? (name ?? wildcard ?? singleQuoted!) : unescaped(quoted.slice(1, -1));
  });
}

/** The path of one value, as people write it: `$.items[0].price`. A step `*` is a wildcard. */
export const formatJsonPath = (steps: readonly PathStep[]): string =>
  steps.reduce<string>((path, step) => {
    if (typeof step === 'number' || step === '*') return `${path}[${step}]`;
    return /^[a-z_]\w*$/i.test(step) ? `${path}.${step}` : `${path}[${JSON.stringify(step)}]`;
  }, '$');

/** The path in the syntax of the RFC. Digits select an element of a list, or a field of that name. */
function expressionOf(path: string): string {
  const steps = stepsOf(path);
  if (steps === undefined) return path.startsWith('$') ? path : `$${/^[.[]/.test(path) ? '' : '.'}${path}`;
  const selectorOf = (step: PathStep) =>
    typeof step === 'number' ? `${step},"${step}"` : step === '*' ? step : JSON.stringify(step);
  return `$${steps.map((step) => `[${selectorOf(step)}]`).join('')}`;
}

/** The number of arguments of each function (RFC 9535, §2.4). The parser accepts any name. */
const arities: Readonly<Record<string, number>> = { length: 1, count: 1, value: 1, match: 2, search: 2 };

function hasValidFunctions(node: unknown): boolean {
  if (typeof node !== 'object' || node === null) return true;
  const {
    type,
    name = '',
    arguments: given,
  } = node as { type?: string; name?: string; arguments?: unknown[] };
  return (
    (type !== 'FunctionExpr' || arities[name] === (given?.length ?? 0)) &&
    Object.values(node).every(hasValidFunctions)
  );
}

/** Why a text is no path; undefined if it is one. */
export function jsonPathProblem(path: string): ProblemDetails | undefined {
  const problem = (hint: string) =>
    ({ code: 'syntax', message: `${path} is not a valid path`, hint }) as const;
  try {
    const hint = 'the functions are length(x), count(x), value(x), match(x, pattern) and search(x, pattern)';
    return hasValidFunctions(parse(expressionOf(path))) ? undefined : problem(hint);
  } catch {
    return problem(
      'write a JSONPath such as $.user.token, $.items[*].id, $..id or $.items[?@.open == true].id',
    );
  }
}

/** The schema of a path in a scenario file. */
export const jsonPath = text(1_000).transform(
  whenValid((path, context) => {
    const problem = jsonPathProblem(path);
    return problem === undefined ? path : reject(context, problem);
  }),
);

/** Everything that a valid path selects in a value, in order. */
export function select(value: unknown, path: string): Match[] {
  const matches: Match[] = [];
  exec(value as JsonValue, expressionOf(path), (found, steps) => {
    matches.push({
      value: found,
      steps: steps.map((step) => (typeof step === 'string' ? unescaped(step) : step)),
    });
  });
  return matches;
}

/** Names are escaped as in JSON, except for the quotation marks (RFC 9535, §2.7). */
const unescaped = (name: string): string =>
  name.replace(/\\(u[\da-f]{4}|[bfnrt])|\\(.)/gi, (sequence, code, sign) =>
    code ? JSON.parse(`"${sequence}"`) : sign,
  );

/** Whether a path can select one value at most. */
export const isSingular = (path: string): boolean =>
  stepsOf(path.replace(/\[-(\d+)\]/g, '[$1]'))?.includes('*') === false;

/**
 * For a path that selects nothing: whether that is because a list or map was empty, or a filter matched nothing, and not because the fields
 * have other names.
 */
export function endsAtEmptyData(value: unknown, path: string): boolean {
  const isEmpty = (part: unknown) =>
    part === null || (typeof part === 'object' && Object.keys(part).length === 0);
  const steps = stepsOf(path);
  if (steps === undefined)
    return (
      /\[[^\]]*[?:]/.test(path) || [value, ...select(value, '$..*').map((match) => match.value)].some(isEmpty)
    );
  return steps.some((_, length) => {
    const reached = select(value, formatJsonPath(steps.slice(0, length)));
    return reached.length > 0 && reached.every((match) => isEmpty(match.value));
  });
}

/** The most steps of a short path that are used. Each step may or may not follow a list, which doubles the number of variants to try. */
const shortStepsMax = 8;

/**
 * A copy of the answer to an operation without the parts that the paths select. A path with `$` begins at the answer. Any other
 * may begin anywhere in it, or with the name of the operation, and in the short form it may leave out the `*` of a list.
 */
export function withoutSelected(f: string, answer: unknown, paths: readonly string[]): unknown {
  if (paths.length === 0 || answer === undefined) return answer;
  const root = { [f]: structuredClone(answer) };
  const matches = paths.flatMap((path) => {
    const selectors = expressionOf(path).slice(1);
    if (path.startsWith('$')) return select(root, `$[*]${selectors}`);
    const steps = stepsOf(path)
      ?.slice(-shortStepsMax)
      .map((step) => expressionOf(formatJsonPath([step])).slice(1));
    // Also try `[:]` before each step, in case a list comes between. Unlike `*`, that slice selects all elements of a list, but nothing of
    // a map.
    const variants = steps?.reduce(
      (all, step) => all.flatMap((start) => (start === '' ? [step] : [start + step, `${start}[:]${step}`])),
      [''],
    );
    return (variants ?? [selectors.replace(/^\.+/, '')]).flatMap((variant) => select(root, `$..${variant}`));
  });
  for (const { steps } of matches) {
    const parent = steps
      .slice(0, -1)
      .reduce<unknown>((part, step) => (part as Record<PathStep, unknown> | undefined)?.[step], root);
    if (parent !== undefined) delete (parent as Record<PathStep, unknown>)[steps.at(-1)!];
  }
  return root[f];
}
