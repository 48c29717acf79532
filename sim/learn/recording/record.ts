import type { Loaded } from '../../load/load.ts';
import { UsageError } from '../../usage-error.ts';
import { recordCommand, type Say } from './command.ts';
import { readHar } from './har.ts';
import type { ServiceRecording } from './routes.ts';
import { sourceText } from './vocabulary.ts';

/**
 * @param from a HAR file or a command
 * @throws UsageError the file is invalid, the command may not run, or no request has succeeded
 */
export async function record(
  from: string,
  loadDraft: () => Promise<Loaded>,
  say: Say,
): Promise<ServiceRecording> {
  const isFile = from.endsWith('.har');
  const exchanges = await (isFile ? readHar(from) : recordCommand(from, await loadDraft(), say));
  if (exchanges.length > 0) return { exchanges, source: sourceText(process.cwd()) };
  throw new UsageError(
    `there is no successful request to an API in the recording of "${from}"`,
    isFile ? undefined : 'The command must start the service itself, and pass NODE_OPTIONS on to it.',
  );
}
