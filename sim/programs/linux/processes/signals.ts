/** Signals as data. See signal(7). */
import { constants } from 'node:os';
import { userId } from '../abi/flags.ts';
import { ints, longs, struct } from '../abi/structs.ts';

export const {
  SIGABRT,
  SIGALRM,
  SIGCHLD,
  SIGCONT,
  SIGKILL,
  SIGPIPE,
  SIGPROF,
  SIGSEGV,
  SIGSTOP,
  SIGTERM,
  SIGVTALRM,
} = constants.signals;
const { SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGTSTP, SIGTTIN, SIGTTOU, SIGURG, SIGWINCH } = constants.signals;
export const signalMax = 64;
const firstRealTime = 32;

export const [SIG_DFL, SIG_IGN] = [0, 1];
export const SI_KERNEL = 0x80;
export const [SA_NOCLDSTOP, SA_NOCLDWAIT, SA_ONSTACK, SA_RESTART, SA_NODEFER, SA_RESETHAND] = [
  1,
  2,
  0x8000000,
  0x10000000,
  0x40000000,
  1 << 31,
];

export const nameOfSignal = (signal: number): string =>
  Object.entries(constants.signals).find(([, number]) => number === signal)?.[0] ?? `signal ${signal}`;

/** The set that has only this signal. */
export const signalSet = (signal: number): bigint => 1n << BigInt(signal - 1);
export const encodeSignalSet = (set: bigint): Uint8Array => new Uint8Array(BigUint64Array.of(set).buffer);

/** A set without the two signals that cannot be blocked. */
export const blockable = (set: bigint): bigint => set & ~signalSet(SIGKILL) & ~signalSet(SIGSTOP);

/** What a signal does to a process that has no handler for it. */
export function defaultActionOf(signal: number): 'ignore' | 'stop' | 'terminate' {
  if ([SIGCHLD, SIGCONT, SIGURG, SIGWINCH].includes(signal)) return 'ignore';
  return [SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU].includes(signal) ? 'stop' : 'terminate';
}

/** Whether a process only ends with this signal because of a mistake in it. */
export const isCrashSignal = (signal: number): boolean =>
  [SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP].includes(signal);

export interface SignalAction {
  readonly handler: number;
  readonly flags: number;
  readonly restorer: number;
  readonly mask: bigint;
}

export const defaultAction: SignalAction = { handler: SIG_DFL, flags: 0, restorer: 0, mask: 0n };

/** The fields of `siginfo_t`. */
export interface SignalInfo {
  readonly signal: number;
  /** Default: SI_USER. */
  readonly code?: number;
  /** The sender, or the child. */
  readonly pid?: number;
  /** The status of a child, or the value that a timer or `sigqueue` passes on. */
  readonly value?: number;
  /** Where a fault has happened. */
  readonly address?: number;
  /** The timer that has sent it, and how often that has expired again since. */
  readonly timer?: { readonly id: number; readonly overruns: number };
}

export const encodeSignalInfo = ({
  signal,
  code = 0,
  pid = 0,
  value = 0,
  address,
  timer,
}: SignalInfo): Buffer =>
  struct(
    128,
    ints(signal, 0, code, 0),
    address === undefined ? ints(timer?.id ?? pid, timer?.overruns ?? (pid && userId)) : longs(address),
    longs(value),
  );

/** The signals that wait for a process or a thread. */
export class PendingSignals {
  /** The lowest numbers first. */
  #queue: SignalInfo[] = [];

  get isEmpty(): boolean {
    return this.#queue.length === 0;
  }

  get set(): bigint {
    return this.#queue.reduce((set, { signal }) => set | signalSet(signal), 0n);
  }

  /** Only real-time signals can be pending more than once. */
  add(info: SignalInfo): void {
    if (info.signal < firstRealTime && this.set & signalSet(info.signal)) return;
    this.#queue = [...this.#queue, info].sort((left, right) => left.signal - right.signal);
  }

  has(info: SignalInfo): boolean {
    return this.#queue.includes(info);
  }

  /** The first that is in a set. */
  find(set: bigint): SignalInfo | undefined {
    return this.#queue.find(({ signal }) => set & signalSet(signal));
  }

  take(set: bigint): SignalInfo | undefined {
    const info = this.find(set);
    this.#queue = this.#queue.filter((other) => other !== info);
    return info;
  }

  discard(isUnwanted: (signal: number) => boolean): void {
    this.#queue = this.#queue.filter(({ signal }) => !isUnwanted(signal));
  }
}
