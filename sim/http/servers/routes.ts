/** What a stand-in makes of a request: its route, and the bodies that follow from it. */
import { placeholders, type Route } from './notation.ts';

type Values = Readonly<Record<string, unknown>>;

/** The first route that fits, with the parameters of the path. */
export function findRoute(
  routes: Readonly<Record<string, Route>>,
  method: string,
  path: string,
): { readonly route: Route; readonly parameters: Values } | undefined {
  const given = `${method} ${path}`.split('/');
  for (const [name, route] of Object.entries(routes)) {
    const parameters: Record<string, string> = {};
    const parts = name.split('/');
    const fits = (part: string, index: number) => {
      const parameter = wholePlaceholder(part);
      if (parameter !== undefined) parameters[parameter] = given[index]!;
      return parameter !== undefined || part === given[index];
    };
    if (parts.length === given.length && parts.every(fits)) return { route, parameters };
  }
  return undefined;
}

/** JSON and forms as data, anything else as text. Null if there is no body. */
export function parseBody(text: string, contentType = ''): unknown {
  if (text === '') return null;
  if (contentType.startsWith('application/x-www-form-urlencoded'))
    return Object.fromEntries(new URLSearchParams(text));
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Replaces the placeholders in all texts. One that is a whole text keeps the type of its value. */
export function fill(template: unknown, values: Values): unknown {
  if (Array.isArray(template)) return template.map((item) => fill(item, values));
  if (typeof template === 'object' && template !== null)
    return Object.fromEntries(Object.entries(template).map(([key, item]) => [key, fill(item, values)]));
  if (typeof template !== 'string') return template;
  const at = (name: string) =>
    name.split('.').reduce<unknown>((value, step) => (value as Values | null)?.[step] ?? null, values);
  const whole = wholePlaceholder(template);
  return whole === undefined ? template.replace(placeholders, (_, name) => String(at(name))) : at(whole);
}

function wholePlaceholder(text: string): string | undefined {
  const [match] = text.matchAll(placeholders);
  return match?.[0] === text ? match[1] : undefined;
}
