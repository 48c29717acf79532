/** What a failure file says about the servers of its runs. */

import type { Finding } from '../../engine/explain/finding.ts';
import { packReplies, type Transcripts } from '../../programs/databases/replies.ts';
import type { Servers } from '../../programs/databases/server-facts.ts';
import { restsOnLongRuns } from '../findings/plugin.ts';
import type { Loaded } from '../load/load.ts';
import { type OneRunOptions, runUntil } from './one-run.ts';

/**
 * Adds what the servers reply in the original and the shrunk run of a finding. A worker that does not remember them repeats the runs.
 * A run that does not repeat, or that the signal ends, adds none, so that only the real server can replay it.
 */
export async function withReplies(
  loaded: Loaded,
  finding: Finding,
  options: OneRunOptions,
  signal?: AbortSignal,
): Promise<Servers | undefined> {
  // The replies of several long runs would fill megabytes.
  if (loaded.services === undefined || restsOnLongRuns(loaded.catalogue, finding.outcome.violations[0]))
    return loaded.services;
  // A seed of many experiments is never replayed. The script of its finding stands alone.
  const runs = finding.outcome.methodResults?.scripts
    ? []
    : [{ scenario: loaded.scenario, seed: finding.outcome.seed, outcome: finding.outcome }];
  const recorded: Transcripts[] = [];
  for (const { scenario, seed, outcome } of finding.shrunk ? [...runs, finding.shrunk] : runs) {
    const result = await runUntil(signal, { ...loaded, scenario }, { type: 'replies', seed }, options).catch(
      () => undefined,
    );
    if (result?.outcome.fingerprint === outcome.fingerprint) recorded.push(result.replies ?? {});
  }
  return Object.fromEntries(
    Object.entries(loaded.services).map(([name, server]) => {
      const transcripts = recorded.flatMap((byService) => byService[name] ?? []);
      return [name, { ...server, ...(transcripts.length > 0 && { replies: packReplies(transcripts) }) }];
    }),
  );
}
