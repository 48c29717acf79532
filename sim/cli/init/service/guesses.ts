/** Makes requests of routes. Texts come in a few variants and numbers are 1, so that requests collide and things run out. */
import { resourceOf, wantedBy } from '../../../http/openapi/sources.ts';
import type { FullStep } from '../../../http/requests/notation.ts';
import type { Code } from './code.ts';
import { findControllerRoutes } from './controllers.ts';
import { type BodyPath, otherFields, typeMarks } from './fields.ts';
import { type DeclaredRoute, findRoutes } from './routes.ts';

/** A column in the project's Postgres. */
export interface Column {
  readonly table: string;
  readonly name: string;
  /** The type of the column, as `information_schema` calls it. */
  readonly type: string;
  readonly hasDefault: boolean;
}

/** Routes that say nothing about the data, and differ from run to run. */
const aboutTheService = /\/(health\w*|ready\w*|live\w*|metrics|(api-)?docs?|swagger\W?\w*)(\/|$)/i;

/** The path without segments such as `/create`, which name no resource. */
export const withoutVerbs = (path: string): string =>
  path.replace(/\/(create|add|new|update|edit|delete|remove|get|all|list)(?=\/|$)/gi, '');

/** Guesses the requests of a service, by name. A variable such as `{show_id}` stands for a field of a resource. */
export function guessRequests(code: Code, columns: readonly Column[]): Record<string, FullStep> {
  const takesForms =
    /urlencoded\(/.test(code.source) && !/(express|parser)\.json\b|\bjson\(\)/i.test(code.source);
  const requests: Record<string, FullStep> = {};
  const routes = [...findRoutes(code), ...findControllerRoutes(code)]
    .filter(({ path }) => !aboutTheService.test(path))
    .map((route) => [`${route.method} ${route.path}`, route] as const);
  for (const route of new Map(routes).values()) {
    const address = route.path.replace(/\{(\w+)\}/g, (_, name) => variableFor(route, name));
    const body = route.method === 'GET' ? undefined : bodyOf(route, columns);
    const subject =
      withoutVerbs(route.path)
        .split('/')
        .findLast((part) => /^\w/.test(part)) ?? 'home';
    const stem = `${route.method.toLowerCase()}-${route.path.endsWith('}') ? resourceOf(subject) : subject}`;
    const alike = Object.keys(requests).filter((name) => name.replace(/-\d+$/, '') === stem).length;
    requests[alike === 0 ? stem : `${stem}-${alike + 1}`] = {
      request: `${route.method} ${address}`,
      ...(body !== undefined && { [takesForms ? 'form' : 'json']: body }),
    };
  }
  return requests;
}

function variableFor({ path }: DeclaredRoute, name: string): string {
  const { resource, field } = wantedBy({ path: withoutVerbs(path) }, name);
  // `/shows/:show` means its id.
  return `{${resource || 'item'}_${field === resource ? 'id' : field}}`;
}

function bodyOf(route: DeclaredRoute, all: readonly Column[]): unknown {
  if (route.body.length === 0) return undefined;
  const valueAt = (name: string, below: readonly BodyPath[], resource: string): unknown => {
    const named = new Set(below.flatMap((path) => path.slice(0, 1)));
    const hasOthers = named.delete(otherFields);
    const mark = Object.values(typeMarks).find((candidate) => named.delete(candidate));
    const keys = [...named];
    const columns = all.filter(({ table }) => resourceOf(table) === resource);
    const under = (key: string) => below.filter(([first]) => first === key).map((path) => path.slice(1));
    if (keys.includes('*')) return [valueAt(resourceOf(name), under('*'), resource)];
    if (mark === typeMarks.array && keys.length > 0)
      return [
        valueAt(
          resourceOf(name),
          below.filter(([first]) => first !== mark),
          resource,
        ),
      ];
    const isWhole = name === '' || (name === resource && columns.length > 0);
    if (keys.length === 0 && !isWhole) return valueFor(route, name, mark, [...columns, ...all]);
    // A body that is passed on as a whole probably becomes a row of a table.
    const row = keys.length === 0 || (hasOthers && isWhole) ? columns.filter(isChosenByClients) : [];
    const fields = [...keys, ...row.map((column) => column.name)];
    return Object.fromEntries(fields.map((key) => [key, valueAt(key, under(key), resource)]));
  };
  return valueAt('', route.body, resourceOf(withoutVerbs(route.path)));
}

const snakeCase = (name: string): string => name.replace(/([a-z\d])([A-Z])/g, '$1_$2').toLowerCase();

const isChosenByClients = ({ name, hasDefault }: Column): boolean =>
  !hasDefault && !/^id$|ed_at$/.test(snakeCase(name));

// Runs begin on 1 January 2026, and services reject reservations for the past.
const [day, laterDay] = ['2026-06-10T12:00:00Z', '2026-06-11T12:00:00Z'];

type Guesses = readonly (readonly [RegExp, unknown])[];

const byType: Guesses = [
  [/int$|integer|numeric|double|real/, 1],
  [/boolean/, true],
  [/^json/, {}],
  [/ARRAY/, []],
];

const byName: Guesses = [
  [/e_?mail/, '{key}@example.com'],
  [/password|^pass$|^pwd$/, 'Correct-horse-1'],
  [/^user_?name$/, 'user{key}'],
  [/(^|_)(url|link|image|avatar|website)$/, 'https://example.com/{key}'],
  [/(^|_)(amount|quantity|qty|count|price|total|balance|stock|seats|capacity|age|rating|number|points)$/, 1],
  [/^(is|has)_|^(completed?|done|active)$/, true],
  [/^(end|ends|until|check_?out)(_|$)/, laterDay],
  [/(^|_)(date|time|at)$|^(start|check_?in)$/, day],
  [/(^|_)(tags|list)$/, ['tag-{key}']],
];

function valueFor(
  route: DeclaredRoute,
  name: string,
  mark: string | undefined,
  columns: readonly Column[],
): unknown {
  const plain = snakeCase(name);
  if (/(^|_)id$/.test(plain)) return variableFor(route, name);
  if (mark === typeMarks.array) return [valueFor(route, resourceOf(plain), undefined, [])];
  if (mark !== undefined) return mark === typeMarks.boolean ? true : 1;
  const { type = '' } = columns.find((column) => snakeCase(column.name) === plain) ?? {};
  const among = (guesses: Guesses, word: string) => guesses.find(([pattern]) => pattern.test(word))?.[1];
  return among(byType, type) ?? among(byName, plain) ?? (/date|timestamp/.test(type) ? day : `${name}-{key}`);
}
