/** A part of the project, such as a Compose service, that gets no machine. */
export interface OmittedPart {
  readonly name: string;
  /** Completes the sentence "It is left out, because …". */
  readonly reason: string;
  /** Set if it is one of the project's own programs, and could not be started. Its user must then decide about it. */
  readonly isNeeded?: true;
}

/** The lines of a scenario that keep it from passing without the programs that it needs. */
export function omittedLines(omitted: readonly OmittedPart[]): string[] {
  const needed = omitted.filter(({ isNeeded }) => isNeeded);
  if (needed.length === 0) return [];
  return [
    'omitted: # Nothing passes until you delete this. First add these to machines, unless the test can do without them.',
    ...needed.map(({ name, reason }) => `  ${JSON.stringify(name)}: ${JSON.stringify(reason)}`),
  ];
}
