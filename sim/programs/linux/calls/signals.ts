/** The system calls that send, block, await and handle signals. */
import { fail } from '../abi/errors.ts';
import { descriptorFlags, POLLIN, userId } from '../abi/flags.ts';
import { ints, longAt, longs, struct } from '../abi/structs.ts';
import { OpenFile } from '../descriptors/open-file.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import type { LinuxProcess, LinuxThread } from '../processes/process.ts';
import { encodeSignalStack, isOn, popSignalFrame } from '../processes/signal-frame.ts';
import {
  blockable,
  encodeSignalInfo,
  encodeSignalSet,
  SIGKILL,
  SIGSTOP,
  type SignalInfo,
  signalMax,
} from '../processes/signals.ts';
import { durationAt, give, signalSetAt } from './arguments.ts';

const [SI_USER, SI_TKILL, SS_ONSTACK, SS_DISABLE, signalStackBytesMin, signalRecordBytes] = [
  0, -6, 1, 2, 2048, 128,
];

/** A descriptor from which a process reads the signals that it blocks. See signalfd(2). */
class SignalFile extends OpenFile {
  set = 0n;
  readonly #process: LinuxProcess;
  readonly #onArrival = () => this.changes.notify(POLLIN);

  constructor(process: LinuxProcess) {
    super();
    this.#process = process;
    process.signalArrivals.listeners.add(this.#onArrival);
  }

  get name(): string {
    return 'anon_inode:[signalfd]';
  }

  get #queues() {
    return [...this.#process.threads, this.#process]
      .map(({ pending }) => pending)
      .filter((pending) => pending.find(this.set));
  }

  override readiness(): number {
    return this.#queues.length > 0 ? POLLIN : 0;
  }

  override read(length: number): Uint8Array | undefined {
    if (length < signalRecordBytes) fail('EINVAL');
    const records: Buffer[] = [];
    while (this.#queues.length > 0 && (records.length + 1) * signalRecordBytes <= length) {
      const { signal, code = 0, pid = 0, value = 0, timer } = this.#queues[0]!.take(this.set)!;
      const fields = ints(
        signal,
        0,
        code,
        pid,
        userId,
        0,
        timer?.id ?? 0,
        0,
        timer?.overruns ?? 0,
        0,
        value,
        value,
      );
      records.push(struct(signalRecordBytes, fields, longs(value)));
    }
    return records.length === 0 ? undefined : Buffer.concat(records);
  }

  protected override close(): void {
    this.#process.signalArrivals.listeners.delete(this.#onArrival);
  }
}

export function signalCalls({ processes, unsupportedCalls, scheduler: { clock } }: LinuxKernel): CallTable {
  /** The signal 0 only tests whether there is a receiver. */
  function send(receivers: readonly (LinuxProcess | LinuxThread)[], info: SignalInfo): number {
    if (info.signal < 0 || info.signal > signalMax) fail('EINVAL');
    if (receivers.length === 0) fail('ESRCH');
    for (const receiver of info.signal === 0 ? [] : receivers)
      if ('process' in receiver) receiver.process.signal(info, receiver);
      else receiver.signal(info);
    return 0;
  }

  const threadsWith = (id: number, pid?: number) =>
    [...processes.values()].flatMap((process) =>
      (pid ?? process.pid) === process.pid ? [...process.threads].filter((thread) => thread.id === id) : [],
    );
  const from = ({ process }: LinuxThread, signal: number, code: number): SignalInfo => ({
    signal: signal | 0,
    code,
    pid: process.pid,
  });
  const queued = (thread: LinuxThread, signal: number, at: number): SignalInfo => ({
    ...from(thread, signal, thread.memory.int(at + 8)),
    value: thread.memory.long(at + 24),
  });

  function openSignalFile(thread: LinuxThread, fd: number, setAt: number, flags: number): number {
    unsupportedCalls.checkFlags('signalfd4', flags, descriptorFlags);
    const file = (fd | 0) === -1 ? new SignalFile(thread.process) : thread.file(fd);
    if (!(file instanceof SignalFile)) fail('EINVAL');
    file.set = blockable(signalSetAt(thread, setAt) ?? fail('EFAULT'));
    return (fd | 0) === -1 ? thread.process.descriptors.add(file, flags) : fd | 0;
  }

  return {
    rt_sigaction(thread, wideSignal, at, oldAt) {
      const [{ process, memory }, signal] = [thread, wideSignal | 0];
      if (signal < 1 || signal > signalMax || (at !== 0 && (signal === SIGKILL || signal === SIGSTOP)))
        fail('EINVAL');
      const [old, bytes] = [process.actionOf(signal), at === 0 ? undefined : memory.read(at, 32)];
      if (bytes !== undefined)
        process.actions.set(signal, {
          handler: longAt(bytes, 0),
          flags: bytes.readInt32LE(8),
          restorer: longAt(bytes, 16),
          mask: blockable(bytes.readBigUInt64LE(24)),
        });
      if (bytes !== undefined && process.ignores(signal))
        for (const { pending } of [process, ...process.threads]) pending.discard((other) => other === signal);
      return (
        oldAt &&
        give(
          thread,
          oldAt,
          Buffer.concat([longs(old.handler, old.flags >>> 0, old.restorer), encodeSignalSet(old.mask)]),
        )
      );
    },
    rt_sigprocmask(thread, how, at, oldAt) {
      const [old, set] = [thread.mask, signalSetAt(thread, at)];
      if (set !== undefined) thread.mask = blockable([old | set, old & ~set, set][how | 0] ?? fail('EINVAL'));
      return oldAt && give(thread, oldAt, encodeSignalSet(old));
    },
    rt_sigreturn(thread) {
      const registers = thread.registers();
      thread.mask = blockable(popSignalFrame(thread.memory, registers));
      registers.store(thread.memory, thread.slot);
      return undefined;
    },
    rt_sigpending: (thread, at) =>
      give(thread, at, encodeSignalSet((thread.pending.set | thread.process.pending.set) & thread.mask)),
    sigaltstack(thread, at, oldAt) {
      const [old, stack] = [thread.signalStack, at === 0 ? undefined : thread.memory.read(at, 24)];
      if (stack !== undefined && isOn(old, thread.registers().get('rsp'))) fail('EPERM');
      unsupportedCalls.checkFlags('sigaltstack', stack?.readInt32LE(8) ?? 0, SS_ONSTACK | SS_DISABLE);
      if (stack !== undefined && stack.readInt32LE(8) & SS_DISABLE) thread.signalStack = { base: 0, size: 0 };
      else if (stack !== undefined)
        thread.signalStack =
          longAt(stack, 16) < signalStackBytesMin
            ? fail('ENOMEM')
            : { base: longAt(stack, 0), size: longAt(stack, 16) };
      return oldAt && give(thread, oldAt, encodeSignalStack(old, thread.registers().get('rsp')));
    },

    pause: () => ({}),
    rt_sigsuspend: (thread, at) => ({ mask: signalSetAt(thread, at) }),
    rt_sigtimedwait(thread, setAt, infoAt, timeAt) {
      const set = blockable(signalSetAt(thread, setAt) ?? fail('EFAULT'));
      const attempt = () => {
        const info = thread.takeSignal(set);
        return info && give(thread, infoAt, encodeSignalInfo(info)) + info.signal;
      };
      return {
        attempt,
        on: [thread.process.signalArrivals],
        untilNs: clock.nowNs + durationAt(thread, timeAt),
        onTimeout: () => fail('EAGAIN'),
      };
    },
    signalfd: (thread, fd, setAt) => openSignalFile(thread, fd, setAt, 0),
    signalfd4: (thread, fd, setAt, _, flags) => openSignalFile(thread, fd, setAt, flags),

    kill(thread, widePid, signal) {
      const [{ process: sender }, pid] = [thread, widePid | 0];
      const isMeant = (process: LinuxProcess) =>
        pid > 0
          ? process.pid === pid
          : pid === -1
            ? process !== sender
            : process.group === (-pid || sender.group);
      return send([...processes.values()].filter(isMeant), from(thread, signal, SI_USER));
    },
    tkill: (thread, id, signal) => send(threadsWith(id | 0), from(thread, signal, SI_TKILL)),
    tgkill: (thread, pid, id, signal) => send(threadsWith(id | 0, pid | 0), from(thread, signal, SI_TKILL)),
    rt_sigqueueinfo: (thread, pid, signal, at) =>
      send([processes.get(pid | 0) ?? []].flat(), queued(thread, signal, at)),
    rt_tgsigqueueinfo: (thread, pid, id, signal, at) =>
      send(threadsWith(id | 0, pid | 0), queued(thread, signal, at)),
  };
}
