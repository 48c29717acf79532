import { dirname } from 'node:path';
import { markAsOwnOutput } from '../platform/own-output.ts';
import { unwritable } from '../platform/usage-error.ts';
import { masked } from '../programs/secrets/secrets.ts';
import { writeWhole, writeWithFolder } from '../sandbox/modules/whole-file.ts';

/** Writes a file that the user has asked for, and hides it from simulated programs. `what` names its contents in the error, such as `the report`. */
export async function writeInto(path: string, text: string | Iterable<string>, what: string): Promise<void> {
  const write = dirname(path) === '.skerry' ? writeWithFolder : writeWhole;
  await write(path, maskedParts(typeof text === 'string' ? [text] : text)).catch(unwritable(path, what));
  markAsOwnOutput(path);
}

function* maskedParts(parts: Iterable<string>): Iterable<string> {
  for (const part of parts) yield masked(part);
}
