/** Helpers for mock servers: match a request to a route, and parse its body. */
import { parsed } from '../messages.ts';
import { solePlaceholder, type Values } from '../template.ts';
import type { MockRoute } from './notation.ts';

/** The first route that fits, with the parameters of the path. */
export function findRoute(
  routes: Readonly<Record<string, MockRoute>>,
  method: string,
  path: string,
): { readonly route: MockRoute; readonly parameters: Values } | undefined {
  const given = `${method} ${path}`.split('/');
  for (const [name, route] of Object.entries(routes)) {
    const parameters: Record<string, string> = {};
    const parts = name.split('/');
    const fits = (part: string, index: number) => {
      const parameter = solePlaceholder(part);
      if (parameter !== undefined) parameters[parameter] = given[index]!;
      return parameter !== undefined || part === given[index];
    };
    if (parts.length === given.length && parts.every(fits)) return { route, parameters };
  }
  return undefined;
}

/** JSON and forms as data, anything else as text. Null if there is no body. */
export function parseBody(text: string, contentType = ''): unknown {
  const isForm = text !== '' && contentType.startsWith('application/x-www-form-urlencoded');
  return isForm ? Object.fromEntries(new URLSearchParams(text)) : parsed(text);
}
