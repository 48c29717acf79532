/** Jepsen's flags that name the nodes. Simulated nodes have names of their own, so only the number counts. */

import { readTextSync } from '../../platform/text.ts';
import { fileTrouble, UsageError } from '../../platform/usage-error.ts';
import type { ParsedArgs } from '../command.ts';

/** @throws UsageError the file of `--nodes-file` cannot be read */
export function nodeCountOf(given: ParsedArgs): number {
  const names = [...given.list('node'), given.text('nodes') ?? '', namesIn(given.text('nodes-file'))];
  return names.flatMap((text) => text.match(/[^\s,]+/g) ?? []).length || 5;
}

function namesIn(file: string | undefined): string {
  try {
    return file === undefined ? '' : readTextSync(file);
  } catch (error) {
    throw new UsageError(`--nodes-file ${file} could not be read: ${fileTrouble(error)}`);
  }
}
