/**
 * The one syntax of templates, for requests and for the responses of mocks. `{name}` and `{{name}}` stand for a variable, and
 * `{name.items.0}` for a part of its value. A path that can select several parts gives a list of them.
 * `{name as string}` puts a number into JSON as a string, and `{name as base64}` encodes its text.
 * A backslash before the brace keeps the text as it is: `\{name}`. Two backslashes in that
 * place stand for one. Braces and backslashes anywhere else are ordinary text.
 */
import { isSingular, jsonPathProblem, select } from '../engine/scenario/json-path.ts';
import type { ProblemDetails } from '../engine/scenario/problem.ts';

/** By the name of the variable. */
export type Values = Readonly<Record<string, unknown>>;

const reference = String.raw`[A-Za-z_][\w-]*(?:\.\.?(?:[\w-]+|\*)|\[[^{}[\]]+\])*`;
const placeholders = new RegExp(
  String.raw`(\\*)(\{\{ *(${reference}) *\}\}|\{(${reference})(?: as string| as base64)?\})`,
  'g',
);

const nameIn = (path: string): string => path.split(/[.[]/, 1)[0]!;
const isEscaped = (backslashes: string): boolean => backslashes.length % 2 === 1;

/** How to keep a placeholder as text, for hints. */
export const escapeHint = 'if you mean it literally, put a backslash before the opening brace';

/** A template that gives exactly this text. */
export const escapeTemplate = (text: string): string => text.replace(placeholders, '$1$1\\$2');

/** What stands between the braces of the placeholders in all texts and keys of a value, in order. */
function pathsIn(template: unknown): string[] {
  if (typeof template === 'object' && template !== null)
    return Object.entries(template).flat().flatMap(pathsIn);
  if (typeof template !== 'string') return [];
  return [...template.matchAll(placeholders)].flatMap(([, backslashes, , double, single]) =>
    isEscaped(backslashes!) ? [] : [double ?? single!],
  );
}

/** The names of the variables in all texts and keys of a value, in order. */
export const variablesIn = (template: unknown): string[] => pathsIn(template).map(nameIn);

/** What is wrong with the first placeholder that has no valid path; undefined if there is none. */
export function templateProblem(template: unknown): ProblemDetails | undefined {
  const problem = pathsIn(template).map(jsonPathProblem).find(Boolean);
  return problem && { ...problem, hint: `${problem.hint}; ${escapeHint}` };
}

/** What stands between the braces, if a text is a single placeholder. */
export function solePlaceholder(template: string): string | undefined {
  const [[whole, backslashes, , double, single] = []] = template.matchAll(placeholders);
  return whole === template && backslashes === '' ? (double ?? single) : undefined;
}

/** Null for a part that the value of the variable lacks. */
function valueAt(path: string, values: Values): unknown {
  if (Object.hasOwn(values, path)) return values[path];
  const parts = select(values, path).map(({ value }) => value);
  return isSingular(path) ? (parts[0] ?? null) : parts;
}

export const asText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

const textFor = (placeholder: string, value: unknown): string =>
  placeholder.endsWith(' as base64}') ? new TextEncoder().encode(asText(value)).toBase64() : asText(value);

/**
 * Replaces the placeholders in a text. Those of unknown variables stay.
 * @param encode gets the text of each value, its offset in the template, and the name of its variable
 */
export function fillText(
  template: string,
  values: Values,
  encode = (text: string, _offset: number, _variable: string) => text,
): string {
  return template.replace(
    placeholders,
    (_, backslashes: string, placeholder: string, double, single, offset: number) => {
      const path = double ?? single;
      const isKept = isEscaped(backslashes) || !Object.hasOwn(values, nameIn(path));
      const kept = backslashes.slice(0, backslashes.length >> 1);
      return (
        kept +
        (isKept ? placeholder : encode(textFor(placeholder, valueAt(path, values)), offset, nameIn(path)))
      );
    },
  );
}

/** Replaces the placeholders in all texts and keys of a value. A text that is a single placeholder gets the type of its value, unless it says otherwise. */
export function fillJson(template: unknown, values: Values): unknown {
  if (Array.isArray(template)) return template.map((element) => fillJson(element, values));
  if (typeof template === 'object' && template !== null) {
    const fields = Object.entries(template).map(([key, part]) => [
      fillText(key, values),
      fillJson(part, values),
    ]);
    return Object.fromEntries(fields);
  }
  if (typeof template !== 'string') return template;
  const path = solePlaceholder(template);
  if (path === undefined || !Object.hasOwn(values, nameIn(path))) return fillText(template, values);
  const value = valueAt(path, values);
  return value !== null && / as \w+\}$/.test(template) ? textFor(template, value) : value;
}
