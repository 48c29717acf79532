import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { writeWhole } from '../modules/whole-file.ts';
import { masked } from '../project/secrets/secrets.ts';
import { fileTrouble, UsageError } from '../usage-error.ts';

/** Writes a file that the user has asked for. `what` names its contents in the error, such as `the report`. */
export async function writeInto(path: string, text: string | Iterable<string>, what: string): Promise<void> {
  try {
    if (dirname(path) === '.skerry') mkdirSync('.skerry', { recursive: true });
    await writeWhole(path, maskedParts(typeof text === 'string' ? [text] : text));
  } catch (error) {
    throw new UsageError(`${what} could not be written to ${path}: ${fileTrouble(error)}`);
  }
}

function* maskedParts(parts: Iterable<string>): Iterable<string> {
  for (const part of parts) yield masked(part);
}
