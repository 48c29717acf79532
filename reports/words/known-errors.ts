/** Errors of well-known packages whose own words do not lead to the cure. */

const missingAddon = /Cannot find module '[^']*node_modules\/((?:@[\w.-]+\/)?[\w.-]+)\/[^']*\.node'/;

/** The cause and the cure of such an error in a program's output. Empty if there is none. */
export function knownErrorLines(output: string): string[] {
  const [, name] = missingAddon.exec(output) ?? [];
  if (name !== undefined)
    return [`The native addon of ${name} was not found. To build it, run: npm rebuild ${name}`];
  if (output.includes('does not support SSL'))
    return [
      "It asks for SSL, but skerry's Postgres has no TLS. Switch off the client's option ssl, or remove sslmode from its URL.",
      'If that option is fixed in your code, let it depend on a variable, and set that under "env".',
    ];
  return [];
}
