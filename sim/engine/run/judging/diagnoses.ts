/** Looks at the world in which a violation has happened for facts that its check cannot see. It only reads, so it never changes a run. */

import { isWellFormed, missedWriteIn, valueAfter } from '../../../check/consistency/missed-write.ts';
import { readBy } from '../../../check/consistency/registers.ts';
import type { ViolationDiagnosis } from '../../../check/diagnosis.ts';
import { endOf, type Operation } from '../../../check/history.ts';
import type { History, Violation } from '../../../check/index.ts';
import { same } from '../../../check/plain.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import { goPanicLine, rustPanicLine } from '../../verdict/fatal-errors.ts';
import { TcpSocket } from '../../world/sockets/stream-socket.ts';
import type { Run } from '../build.ts';
import { withoutEscapes } from './unhealthy.ts';

export function withDiagnoses(violation: Violation, run: Run): Violation {
  const diagnoses = [
    ...lostWrite(violation, run),
    ...panics(violation, run),
    ...halfOpenWaits(violation, run),
  ];
  return diagnoses.length === 0 ? violation : { ...violation, diagnoses };
}

function lostWrite(violation: Violation, { recorder, faults, world, ending }: Run): ViolationDiagnosis[] {
  const crashes = faults.started.filter(({ line }) => ['kill', 'restart'].includes(line.fault.kind));
  const crashesUs = world.serverMachines.map(({ id }) =>
    crashes.flatMap(({ line, hosts }) => (hosts.includes(id) ? (line.atUs ?? []) : [])),
  );
  const recoveryUs = ending.begun[0]?.fromUs ?? Number.POSITIVE_INFINITY;
  const endsUs = faults.started.map(({ endedUs = recoveryUs }) => Math.min(endedUs, recoveryUs));
  const times = { crashesUs, calmUs: Math.max(0, ...endsUs) };
  return isLost(violation, recorder.history(), times) ? [{ type: 'lost-write' }] : [];
}

/** In virtual microseconds. */
export interface FaultTimes {
  /** For each server, when it has crashed. */
  readonly crashesUs: readonly (readonly number[])[];
  /** When the last fault before the recovery phase ended. */
  readonly calmUs: number;
}

/** A replica that still misses a write this long after the faults is not merely catching up. */
const catchUpUs = 1_000_000;

/** Whether a violation is that of a read which has missed a write, and that write seems to be gone. See `ViolationDiagnosis`. */
export function isLost(violation: Violation, history: History, times: FaultTimes): boolean {
  // A cache or a replica that may lag is only late.
  const missed = violation.evidence?.type === 'linearizability' ? missedWriteIn(violation) : undefined;
  if (missed === undefined) return false;
  const { read, newer } = missed;
  const { crashesUs, calmUs } = times;
  const ofKey = history.filter((other) => other.key === read.key && isWellFormed(other));
  const laterReads = ofKey.filter((other) => endOf(other) >= read.call && readBy(other) !== undefined);
  const finds = (other: Operation, value: unknown) => same(readBy(other)!.value ?? null, value);
  if (laterReads.some((other) => finds(other, valueAfter(newer)))) return false;

  const [fromUs, toUs] = [newer.callUs ?? 0, read.returnUs ?? 0];
  const haveAllCrashed =
    crashesUs.length > 0 &&
    crashesUs.every((ofServer) => ofServer.some((atUs) => fromUs <= atUs && atUs <= toUs));
  const isConfirmed = laterReads.some(
    (other) =>
      other.call > endOf(read) && (other.callUs ?? 0) >= calmUs && finds(other, readBy(read)!.value ?? null),
  );
  return haveAllCrashed || (fromUs < calmUs && (isConfirmed || (read.callUs ?? 0) >= calmUs + catchUpUs));
}

/** How the runtimes of Go, Rust, Java and Python report a goroutine, task or thread that has died. */
const panicLines = [goPanicLine, /\bpanic serving /, rustPanicLine, /^Exception in thread /];
const panicLengthMax = 200;

/** The first panic in a program's standard error. Rust prints the reason on the next line, and Python after the traceback. */
export function panicIn(stderr: readonly string[]): string | undefined {
  const lines = stderr.flatMap((line) => withoutEscapes(line).split('\n'));
  const at = lines.findIndex((line) => panicLines.some((pattern) => pattern.test(line)));
  if (at < 0) return undefined;
  const rest = lines[at]!.endsWith(':') ? lines.slice(at + 1) : [];
  const reason = rest.filter((line) => !/^(\s|Traceback )/.test(line)).slice(0, 1);
  return [lines[at], ...reason].join(' ').slice(0, panicLengthMax);
}

function panics(
  { evidence, atUs = Number.POSITIVE_INFINITY }: Violation,
  { world, recorder }: Run,
): ViolationDiagnosis[] {
  // The violation of a crash quotes its error already.
  if (evidence?.type === 'error') return [];
  // A panic before the first success has not kept the system from working.
  const fromUs = recorder.history().find(({ type }) => type === 'ok')?.callUs ?? 0;
  for (const { id: host, output, stderrUs } of world.machines) {
    const line = panicIn(output.stderr.filter((_, at) => fromUs <= stderrUs[at]! && stderrUs[at]! <= atUs));
    if (line !== undefined) return [{ type: 'panic', host, line }];
  }
  return [];
}

function halfOpenWaits(
  { check, about: { operations = [] } }: Violation,
  { world }: Run,
): ViolationDiagnosis[] {
  if (check !== progressCheck) return [];
  const waiting = new Set(operations.flatMap(({ client, type }) => (type === 'info' ? [client] : [])));
  for (const { id: host, index } of world.clientMachines.filter(({ id }) => waiting.has(id))) {
    for (const socket of world.network.stackOf(index).open) {
      if (socket instanceof TcpSocket && socket.isWaitingInVain)
        return [{ type: 'half-open', host, peer: world.names[socket.to]! }];
    }
  }
  return [];
}
