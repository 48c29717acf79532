/** Looks at the world in which a violation has happened for facts that its check cannot see. It only reads, so it never changes a run. */
import { missedWriteIn, valueAfter } from '../../../check/consistency/missed-write.ts';
import { readBy } from '../../../check/consistency/registers.ts';
import type { Diagnosis } from '../../../check/diagnosis.ts';
import type { History, Violation } from '../../../check/index.ts';
import { same } from '../../../check/plain.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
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

function lostWrite(violation: Violation, { recorder, faults, world, ending }: Run): Diagnosis[] {
  const isServer = (id: string) => world.serverMachines.some((machine) => machine.id === id);
  const crashesUs = faults.started.flatMap(({ line: { fault, atUs }, hosts }) =>
    ['kill', 'restart'].includes(fault.kind) && hosts.some(isServer) ? (atUs ?? []) : [],
  );
  const calmUs = ending.begun[0]?.fromUs;
  return isLost(violation, recorder.history(), { crashesUs, calmUs }) ? [{ type: 'lost-write' }] : [];
}

/** In virtual microseconds. */
interface FaultTimes {
  readonly crashesUs: readonly number[];
  /** When the faults were over, if the run got that far. */
  readonly calmUs: number | undefined;
}

/** Whether a violation is that of a read which has missed a write, and that write is gone. See `Diagnosis`. */
export function isLost(violation: Violation, history: History, { crashesUs, calmUs }: FaultTimes): boolean {
  const { read, newer } = missedWriteIn(violation) ?? {};
  // A cache or a replica that may lag is only late.
  if (read === undefined || newer === undefined || violation.evidence?.type !== 'linearizability')
    return false;
  const isFoundLater = history.some((other) => {
    const found = other.key === read.key && other.call > read.call ? readBy(other) : undefined;
    return found !== undefined && same(found.value ?? null, valueAfter(newer));
  });
  const [fromUs, toUs] = [newer.callUs ?? 0, read.returnUs ?? 0];
  const hasCrashed = crashesUs.some((atUs) => fromUs <= atUs && atUs <= toUs);
  const hasMetFaults = calmUs !== undefined && fromUs < calmUs && calmUs <= (read.callUs ?? 0);
  return !isFoundLater && (hasCrashed || hasMetFaults);
}

/** How the runtimes of Go, Rust, Java and Python report a goroutine, task or thread that has died. */
const panicLine = /^panic: |\bpanic serving |^thread '.*'.* panicked at |^Exception in thread /;
const panicLengthMax = 200;

/** The first panic in a program's standard error. Rust prints the reason on a line of its own. */
export function panicIn(stderr: readonly string[]): string | undefined {
  const lines = stderr.flatMap((line) => withoutEscapes(line).split('\n'));
  const at = lines.findIndex((line) => panicLine.test(line));
  if (at < 0) return undefined;
  const reason = /panicked at .*:$/.test(lines[at]!) ? lines.slice(at + 1, at + 2) : [];
  return [lines[at], ...reason].join(' ').slice(0, panicLengthMax);
}

function panics({ evidence }: Violation, { world }: Run): Diagnosis[] {
  // The violation of a crash quotes its error already.
  if (evidence?.type === 'error') return [];
  for (const { id: host, output } of world.machines) {
    const line = panicIn(output.stderr);
    if (line !== undefined) return [{ type: 'panic', host, line }];
  }
  return [];
}

function halfOpenWaits(
  { check, about: { hosts = [], operations = [] } }: Violation,
  { world }: Run,
): Diagnosis[] {
  if (check !== progressCheck) return [];
  const stalled = new Set([...hosts, ...operations.flatMap(({ client, answer }) => [client, answer?.by])]);
  for (const { id: host, index } of world.machines.filter(({ id }) => stalled.has(id))) {
    for (const socket of world.network.stackOf(index).open) {
      if (socket instanceof TcpSocket && socket.isWaitingInVain)
        return [{ type: 'half-open', host, peer: world.names[socket.to]! }];
    }
  }
  return [];
}
