/** A final read or a probe that the system has not served in time. */
import type { Operation } from '../../../check/index.ts';
import { showUs } from '../../../check/plain.ts';
import { namedWithKey } from '../../../check/wording.ts';
import type { ReadBackKind } from '../scenario.ts';
import type { Stage } from './obligation.ts';

export interface FinalStall {
  readonly stage: Stage;
  /** The final faults that came before it, if any did. */
  readonly after: ReadBackKind;
  /** When the client began to try, and when it gave up, in virtual microseconds. */
  readonly sinceUs: number;
  readonly untilUs: number;
  /** The operations that have failed in that time, or are still open. */
  readonly failures: readonly Operation[];
}

const occasions: Readonly<Record<ReadBackKind, string>> = {
  none: 'the faults were over',
  reads: 'the faults were over',
  failovers: 'no server was cut off any more',
  restart: 'all servers had been restarted',
  'power-failure': 'all servers had been restarted after a power failure',
};

/** The first failure, and the last one that has an answer to show. */
export function witnessesOf({ failures }: FinalStall): Operation[] {
  const last =
    failures.findLast(({ answer, type }) => answer?.label !== undefined || type === 'fail') ??
    failures.at(-1);
  return last === undefined ? [] : [...new Set([failures[0]!, last])];
}

export function stallText(stall: FinalStall): string {
  const { stage, after, sinceUs, untilUs } = stall;
  const last = witnessesOf(stall).at(-1);
  const subject =
    last === undefined ? (stage === 'probes' ? 'a probe' : 'the final reads') : namedWithKey(last);
  const label = last?.answer?.label ?? (last?.type === 'fail' ? 'refused' : undefined);
  const answer = label === undefined ? '' : ` (last answer: ${label})`;
  const alone = stage === 'probes' ? ' and no other client was active' : '';
  return `${subject} did not succeed from ${showUs(sinceUs)} until ${showUs(untilUs)}${answer}, although ${occasions[after]}${alone}`;
}

export const restartsAll = (kind: ReadBackKind | undefined): boolean =>
  kind === 'restart' || kind === 'power-failure';
