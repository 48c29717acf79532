/** Which faults a shrunk failure needs. Each function takes their names, and returns one sentence at most. */
import { listed } from './faults.ts';

/** More faults than this are only counted. */
const namedMax = 6;

/** `without the pause of c2 at 5.1 s, the check passes`. */
export function neededFaultTexts(names: readonly string[]): string[] {
  if (names.length <= 1) return names.map((name) => `without ${name}, the check passes`);
  if (names.length > namedMax) return [`without any one of ${names.length} faults, the check passes`];
  return [`without any one of these faults, the check passes: ${names.join('; ')}`];
}

export function doubtfulFaultTexts(names: readonly string[]): string[] {
  if (names.length === 0) return [];
  return [`${names.length > namedMax ? `${names.length} of the faults` : listed(names)} may not be needed`];
}
