/** What reports call a program. */
import { posix } from 'node:path';

/** The first of the words that start it, unless that is the interpreter of a script. */
export function programNameIn([name = '', script = '']: readonly string[]): string {
  return posix.basename(/\.(sh|py|rb|pl)$/.test(script) ? script : name);
}
