/** Translates the path patterns of routers. */
import type { FoundRoute } from './reader.ts';

/** `/shows/:id(\d+)?` becomes `/shows/{id}`. Optional parts are kept, and a wildcard ends the path with `/*`. */
export const pathOf = (pattern: string): string =>
  `/${pattern}`
    .replace(/\/:\w+(\(\.[*+]\)|\{\.[*+]\}|[*+]).*/, '/*')
    .replace(/(:\w+)(\((?:[^()]|\([^()]*\))*\)|\{(?![/.]:?\w)(?:[^{}]|\{[^{}]*\})*\})/g, '$1')
    .replace(/[{}?$^]/g, '')
    .replace(/(\(|\.?\*).*/, '/*')
    .replace(/(?<![:\\]):(\w+)/g, '{$1}')
    .replace(/[:\\]:/g, ':')
    .replace(/\/+/g, '/');

export const routesAt = (
  methods: string | readonly string[],
  pattern: string,
  handler?: unknown,
): FoundRoute[] => {
  const all = [methods].flat().map((method) => method.toUpperCase());
  // Several routers register a catch-all handler once for each HTTP method. Only such a handler would include TRACE.
  return (all.includes('TRACE') ? ['ALL'] : all).map((method) => ({
    method,
    path: pathOf(pattern),
    handler,
  }));
};

export const parametersIn = (path: string): string[] => path.match(/(?<=\{)[^}]+/g) ?? [];

/** Normalises a path, so that the names of its parameters and a final slash make no difference. */
export const shapeOf = (path: string): string => path.replace(/\{[^}]+\}/g, '{}').replace(/\/$/, '');
