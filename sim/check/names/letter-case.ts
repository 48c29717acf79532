/** The names of built-ins may be written in any letter case. */

/** The known name that differs from `name` only in letter case. It is `name` itself if there is none, or more than one. */
export function spelledAsKnown(name: string, known: Iterable<string>): string {
  const lower = name.toLowerCase();
  const alike = [...new Set(known)].filter((other) => other.toLowerCase() === lower);
  return alike.length === 1 ? alike[0]! : name;
}
