import type { Plugin } from 'vitest/config';

/** Runs at the end of a module. Exports that a cycle of imports has not defined yet keep their getters. */
const epilogue = `
;for (const name of Object.keys(__vite_ssr_exports__)) {
  const value = __vite_ssr_exports__[name];
  if (value !== undefined) Object.defineProperty(__vite_ssr_exports__, name, { value, writable: true });
}
// V8 keeps this object as a hash table, unless it is a prototype.
for (const _ in Object.create(__vite_ssr_exports__)) break;
`;

/**
 * Vitest reads an imported name through a getter each time it is used, which takes up to a third of a simulation's time. This plugin
 * replaces the getters of constant exports with their values.
 */
export const plainExports: Plugin = {
  name: 'plain exports',
  transform: (code, file) =>
    /\.ts$/.test(file) && !/^export (let|var) /m.test(code)
      ? { code: code + epilogue, map: null }
      : undefined,
};
