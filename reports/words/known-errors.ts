/** Errors of well-known packages whose own words do not lead to the cure. */

import type { UnhealthyProgram } from '../../sim/engine/index.ts';

const missingAddon = /Cannot find module '([^']*node_modules\/((?:@[\w.-]+\/)?[\w.-]+)\/[^']*\.node)'/g;

/** The lines that may say why a program has failed. If it has crashed, it has survived the errors that it printed before. */
export const lastWordsOf = ({ stdout, stderr, crash, hasGivenUp }: UnhealthyProgram): readonly string[] =>
  crash === undefined || hasGivenUp ? [...stderr, ...stdout] : crash;

/** Whether a text has the error with which `pg` gives up on a server without TLS. */
export const insistsOnSsl = (text: string): boolean => text.includes('does not support SSL');

export const sslCure = [
  "Switch off the client's option ssl, or remove sslmode from its URL.",
  'If that option is fixed in your code, let it depend on a variable, and set that under "env".',
] as const;

/**
 * The cause and the cure of such an error in a program's output. Empty if there is none.
 * @param hiddenAddons the paths of the addons that would look absent even if they were built
 */
export function knownErrorLines(output: string, hiddenAddons: readonly string[] = []): string[] {
  const [, , name] =
    [...output.matchAll(missingAddon)].find(([, path]) => !hiddenAddons.includes(path!)) ?? [];
  if (name !== undefined)
    return [`The native addon of ${name} was not found. To build it, run: npm rebuild ${name}`];
  return insistsOnSsl(output) ? ["It asks for SSL, but skerry's Postgres has no TLS.", ...sslCure] : [];
}
