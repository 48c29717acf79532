/** To `progress`, a refusal is an answer. So a system that only serves reads after a fault needs a check of its own. */
import { duration } from '../../protocols/options.ts';
import {
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  shownByOperations,
} from '../../sim/check/index.ts';
import { show } from '../../sim/check/plain.ts';
import type { Check, FinishedRun, ReaderContext } from '../../sim/engine/index.ts';

/** By key or partition: the last transaction or send that has tried to write it. Both have a list of `[f, key, value]` as their value. */
export function lastWrites(history: History): Map<string, Operation> {
  const writes = new Map<string, Operation>();
  for (const operation of history.filter(({ f }) => f === 'txn' || f === 'send'))
    for (const [f, key] of operation.value as [string, string][]) if (f !== 'r') writes.set(key, operation);
  return writes;
}

/** The pauses before a write is tried again. A correct system may refuse one that has found an expired lock or a stale connection. */
const retryPausesMs = [50, 500, 2000];

/** Tries a write of the final reads a few times, and resolves with whether it has succeeded. */
export async function tryToWrite(
  write: () => Promise<unknown>,
  sleep: ReaderContext['sleep'],
): Promise<boolean> {
  for (const pauseMs of retryPausesMs) {
    if ((await write()) !== undefined) return true;
    await sleep(pauseMs);
  }
  return (await write()) !== undefined;
}

/** The writes of the final reads, before any server was restarted or cut off for them. No other client is in their way. */
const finalWrites = ({ history, finalReadsUs = Infinity, finalFaultsUs = Infinity }: FinishedRun) =>
  lastWrites(history.filter(({ callUs = 0 }) => callUs > finalReadsUs && callUs <= finalFaultsUs));

export const writesResume: Check = {
  name: 'writes-resume',
  about: 'In the end, a client that is alone can write.',
  kind: 'history',
  options: {
    settle: duration(
      60_000,
      'How long writes may fail after the recovery phase. It includes the time until the locks of crashed clients expire.',
    ),
  },
  fits: ({ name }) => name === 'txn' || name === 'events',
  readsAgain: true,
  hasSubject: (run) => finalWrites(run).size > 0,
  judge(run, { settle }) {
    const [key, write] = [...finalWrites(run)].find(([, { type }]) => type !== 'ok') ?? [];
    if (write === undefined) return passed;
    const lastUs = write.return === null ? (run.faultTimeline.endUs ?? write.callUs!) : write.callUs!;
    const waitedUs = lastUs - run.finalReadsUs!;
    if (waitedUs < Number(settle) * 1000)
      return inconclusive('the final reads ended before a write had succeeded');
    const message = `${write.client} still could not write to ${show(key)} ${Math.floor(waitedUs / 1_000_000)} s after the recovery phase, although no other client was active; if that may take longer, raise the option settle of this check`;
    return failed({ check: 'writes-resume', message, ...shownByOperations([write]) });
  },
};
