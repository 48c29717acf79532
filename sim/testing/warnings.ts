/** A test that passes has no report, so it prints what the user must know, once for each text. */
import type { Protocol } from '../engine/index.ts';

const warned = new Set<string>();

export function warnOnce(text: string): void {
  if (!warned.has(text)) console.warn(`skerry: ${text}`);
  warned.add(text);
}

/** For a protocol that was passed as a value, and has passed although machines were killed. */
export const sharedVariablesText = ({ name }: Protocol): string =>
  `the protocol "${name}" was passed as a value, so variables outside its programs have survived every crash. ` +
  "To reset them on a crash, export the protocol from its own module and pass the path: protocol: './my-protocol.ts'";
