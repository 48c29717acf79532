/** A final read or a probe that the system has not served in time, or only in part. */
import type { Operation } from '../../../check/index.ts';
import { counted, show, showUs } from '../../../check/plain.ts';
import { wayOf } from '../../../check/wording.ts';
import type { ReadBackKind } from '../scenario.ts';
import type { Stage } from './check-timing.ts';

export type StallSymptom =
  /** An operation has kept failing, or has never ended. */
  | { readonly type: 'unserved' }
  /** The operations of a probe have succeeded, but their effect has not shown. The text is that of the probe. */
  | { readonly type: 'no-effect'; readonly text: string; readonly operations: readonly Operation[] }
  /**
   * Some of the `performed` operations kept failing while others succeeded. `text` describes the failure if the operations themselves do
   * not show it, as when a write was not read back.
   */
  | { readonly type: 'partly-served'; readonly performed: number; readonly text: string | undefined };

export interface FinalStall {
  readonly symptom: StallSymptom;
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
  const { symptom, stage, after, sinceUs, untilUs, failures } = stall;
  const last = witnessesOf(stall).at(-1);
  const period = `from ${showUs(sinceUs)} until ${showUs(untilUs)}`;
  const although = `although ${occasions[after]}${stage === 'probes' ? ' and no other client was active' : ''}`;
  if (symptom.type === 'no-effect') return `every attempt ${period} went wrong, ${although}: ${symptom.text}`;
  if (symptom.type === 'partly-served') {
    const how = symptom.text ?? [...new Set(failures.map(wayOf))].slice(0, 3).join(', ');
    return `${failures.length} of ${counted(symptom.performed, 'operation')} ${period} were not served (${how}), ${although}`;
  }
  // Each attempt is an operation of its own, with another value, and perhaps from another client.
  const attempts =
    last && `repeated attempts to call ${last.f}${last.key === undefined ? '' : ` on key ${show(last.key)}`}`;
  const subject = attempts ?? (stage === 'probes' ? 'a probe' : 'the final reads');
  const label = last?.answer?.label ?? (last?.type === 'fail' ? 'refused' : undefined);
  return `${subject} did not succeed ${period}${label === undefined ? '' : ` (last answer: ${label})`}, ${although}`;
}

export const restartsAll = (kind: ReadBackKind | undefined): boolean =>
  kind === 'restart' || kind === 'power-failure';
