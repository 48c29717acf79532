import { UsageError } from '../../../platform/usage-error.ts';
import type { Loaded } from '../../../sweep/load/load.ts';
import { type Purpose, recordCommand, type Say } from './command.ts';
import { readHar } from './har.ts';
import { programsIn, type WatchedStart } from './programs.ts';
import type { ServiceRecording } from './routes.ts';
import { sourceText } from './vocabulary.ts';

/**
 * @param from a HAR file or a command
 * @throws UsageError the file is invalid, the command may not run, or it has shown nothing of what it was run for
 */
export async function record(
  from: string,
  purpose: Purpose,
  loadDraft: () => Promise<Loaded>,
  say: Say,
): Promise<{ readonly recorded?: ServiceRecording; readonly start?: WatchedStart | undefined }> {
  const isFile = from.endsWith('.har');
  const { exchanges, start } = isFile
    ? { exchanges: await readHar(from), start: undefined }
    : await recordCommand(from, purpose, await loadDraft(), say);
  if (exchanges.length > 0) return { start, recorded: { exchanges, source: sourceText(process.cwd()) } };
  if (purpose === 'start' || (start !== undefined && programsIn(start).length > 0)) return { start };
  throw new UsageError(
    `there is no successful request to an API in the recording of "${from}"`,
    isFile ? undefined : 'The command must start the service itself, and pass NODE_OPTIONS on to it.',
  );
}
