/** The names by which scenarios refer to modules of users, and to their exports. */

/** Whether a protocol is named by the path of a module (`./my-protocol.ts`) rather than by its name in a catalogue. */
export const isModulePath = (name: string): boolean =>
  /^(\.{1,2}[/\\]|[/\\]|file:)/.test(name) || /(\.[cm]?[jt]s(#[^#/\\]+)?|#maelstrom)$/.test(name);

/**
 * `./stores.ts#cached` is the protocol `cached` of the module `./stores.ts`. In `./node#maelstrom`, a program for Maelstrom, the
 * file may have any name.
 */
export function splitModulePath(name: string): { readonly path: string; readonly protocol?: string } {
  const [, path, protocol] = /^(.*\.[cm]?[jt]s|.*(?=#maelstrom$))#([^#/\\]+)$/.exec(name) ?? [];
  return path === undefined || protocol === undefined ? { path: name } : { path, protocol };
}

/** The name with another path, if it is that of a module. What follows `#` stays. */
export function withModulePath(name: string, change: (path: string) => string): string {
  if (!isModulePath(name)) return name;
  const { path } = splitModulePath(name);
  return change(path) + name.slice(path.length);
}
