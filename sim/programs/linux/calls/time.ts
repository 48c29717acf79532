/** The system calls for clocks, sleeps and timers. */

import { fail } from '../abi/errors.ts';
import { descriptorFlags } from '../abi/flags.ts';
import { ints, longAt, longs, struct, timespec, timeval } from '../abi/structs.ts';
import { TimerFile } from '../descriptors/counters.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import { elfFileOf } from '../processes/binaries.ts';
import type { LinuxThread } from '../processes/process.ts';
import { SI_KERNEL, SIGALRM, type SignalInfo, signalMax } from '../processes/signals.ts';
import type { KernelClock } from '../scheduling/clock.ts';
import { firstMonitorSleepNs, GoMonitor } from '../scheduling/go-monitor.ts';
import { IntervalTimer } from '../scheduling/interval-timer.ts';
import type { CallWait } from '../scheduling/wait.ts';
import { durationAt, each, give, timeAt } from './arguments.ts';

const [CLOCK_REALTIME, CLOCK_MONOTONIC, TIMER_ABSTIME, ITIMER_REAL] = [0, 1, 1, 0];
const [SIGEV_NONE, SIGEV_THREAD_ID, SI_TIMER, RUSAGE_THREAD] = [1, 4, -2, 1];
/** By their ids. Negative ids are the processor time of a certain process or thread. */
const clockKinds = [
  'wall',
  'monotonic',
  'process',
  'thread',
  'monotonic',
  'wall',
  'monotonic',
  'monotonic',
  'wall',
  'monotonic',
  undefined,
  'wall',
] as const;
/** What a system call counts as, in processor time. */
const callNs = 1000;

const kindOf = (id: number) => ((id | 0) < 0 ? 'thread' : (clockKinds[id | 0] ?? fail('EINVAL')));
const usedNs = (threads: Iterable<LinuxThread>) =>
  [...threads].reduce((sum, { calls }) => sum + callNs * calls, 0);

/** When a wait ends whose `timespec` is a time of a clock, or else a duration. A null pointer stands for no limit. */
export function deadlineAt(
  thread: LinuxThread,
  clock: KernelClock,
  at: number,
  of: 'wall' | 'monotonic' | 'duration',
): Pick<CallWait, 'untilNs' | 'isByWallClock'> {
  if (at === 0) return {};
  if (of === 'wall') return { untilNs: clock.monotonicOf(...timeAt(thread, at)), isByWallClock: true };
  return { untilNs: durationAt(thread, at) + (of === 'duration' ? clock.nowNs : 0) };
}

export function timeCalls({ scheduler: { clock }, unsupportedCalls }: LinuxKernel): CallTable {
  const originOf = (id: number, flags: number) =>
    (flags & TIMER_ABSTIME) === 0 ? 'duration' : kindOf(id) === 'wall' ? 'wall' : 'monotonic';
  /** The timers of `timer_create` that go by the wall clock. */
  const wallTimers = new WeakSet<IntervalTimer>();
  const timerSignals = new WeakMap<IntervalTimer, SignalInfo>();

  function read(thread: LinuxThread, id: number): [seconds: number, ns: number] {
    const kind = kindOf(id);
    clock.nowNs += callNs;
    if (kind === 'wall') return clock.wallTime();
    const ns =
      kind === 'monotonic' ? clock.nowNs : usedNs(kind === 'thread' ? [thread] : thread.process.threads);
    return [Math.floor(ns / 1e9), ns % 1e9];
  }

  function sleep(thread: LinuxThread, id: number, flags: number, at: number, restAt: number): CallWait {
    const deadline = deadlineAt(thread, clock, at || fail('EFAULT'), originOf(id, flags));
    const reportRest = () =>
      void give(
        thread,
        flags & TIMER_ABSTIME ? 0 : restAt,
        timespec(Math.max(0, deadline.untilNs! - clock.nowNs)),
      );
    return { onInterruption: reportRest, ...deadline };
  }

  const settingOf = (timer: IntervalTimer, encode = timespec) =>
    Buffer.concat([encode(timer.periodNs), encode(timer.remainingNs)]);

  /** Sets a timer from a `struct itimerspec`, and gives the program the old setting. */
  function set(
    thread: LinuxThread,
    timer: IntervalTimer,
    origin: ReturnType<typeof originOf>,
    at: number,
    oldAt: number,
  ): number {
    const [periodNs, { untilNs, isByWallClock }] = [
      durationAt(thread, at),
      deadlineAt(thread, clock, at + 16, origin),
    ];
    const isOff = durationAt(thread, at + 16) === 0;
    give(thread, oldAt, settingOf(timer));
    timer.stop();
    if (!isOff) timer.start(untilNs!, periodNs, isByWallClock);
    return 0;
  }

  function alarmOf({ process }: LinuxThread, which = ITIMER_REAL): IntervalTimer {
    if (which !== ITIMER_REAL) unsupportedCalls.reject('timers for processor time', 'EINVAL');
    const timer =
      process.timers.get('real') ??
      new IntervalTimer(clock, () => process.signal({ signal: SIGALRM, code: SI_KERNEL }));
    process.timers.set('real', timer);
    return timer;
  }

  function restart(timer: IntervalTimer, firstNs: number, periodNs: number): void {
    timer.stop();
    if (firstNs > 0) timer.start(clock.nowNs + firstNs, periodNs);
  }

  const timerOf = ({ process }: LinuxThread, id: number) => process.timers.get(id | 0) ?? fail('EINVAL');
  const timerFileOf = (thread: LinuxThread, fd: number): TimerFile => {
    const file = thread.file(fd);
    return file instanceof TimerFile ? file : fail('EINVAL');
  };

  return {
    clock_gettime: (thread, id, at) => give(thread, at, longs(...read(thread, id))),
    clock_getres: (thread, id, at) => kindOf(id) && give(thread, at, timespec(1)),
    gettimeofday(thread, at, zoneAt) {
      const [seconds, ns] = read(thread, CLOCK_REALTIME);
      return give(thread, at, longs(seconds, Math.floor(ns / 1000))) + give(thread, zoneAt, longs(0));
    },
    time(thread, at) {
      const [seconds] = read(thread, CLOCK_REALTIME);
      return give(thread, at, longs(seconds)) + seconds;
    },
    ...each('settimeofday clock_settime', () => fail('EPERM')),
    times: (thread, at) =>
      give(thread, at, longs(Math.floor(usedNs(thread.process.threads) / 1e7), 0, 0, 0)) +
      Math.floor(clock.nowNs / 1e7),
    getrusage: (thread, who, at) =>
      give(
        thread,
        at,
        struct(144, timeval(usedNs((who | 0) === RUSAGE_THREAD ? [thread] : thread.process.threads))),
      ),

    nanosleep(thread, at, restAt) {
      const { process, id, trap, space } = thread;
      const wait = sleep(thread, CLOCK_MONOTONIC, 0, at, restAt);
      if (process.goMonitor === undefined && wait.untilNs! - clock.nowNs === firstMonitorSleepNs) {
        const file = space.regionAt(trap.address)?.file;
        if (file && elfFileOf(file)?.isGo) process.goMonitor = new GoMonitor(id, trap.address);
      }
      return process.goMonitor?.threadId === id ? process.goMonitor.sleep(wait, clock.nowNs) : wait;
    },
    clock_nanosleep: sleep,

    alarm(thread, seconds) {
      const timer = alarmOf(thread);
      const { remainingNs } = timer;
      restart(timer, 1e9 * (seconds >>> 0), 0);
      return remainingNs && Math.max(1, Math.round(remainingNs / 1e9));
    },
    getitimer: (thread, which, at) => give(thread, at, settingOf(alarmOf(thread, which), timeval)),
    setitimer(thread, which, at, oldAt) {
      const [periodNs, firstNs] =
        at === 0 ? [0, 0] : [durationAt(thread, at, 1000), durationAt(thread, at + 16, 1000)];
      // Profilers switch their timers off without ever having set them.
      if (which !== ITIMER_REAL && firstNs === 0) return give(thread, oldAt, Buffer.alloc(32));
      give(thread, oldAt, settingOf(alarmOf(thread, which), timeval));
      restart(alarmOf(thread), firstNs, periodNs);
      return 0;
    },

    timer_create(thread, clockId, eventAt, idAt) {
      const { process } = thread;
      if (!['wall', 'monotonic'].includes(kindOf(clockId)))
        unsupportedCalls.reject('timers for processor time', 'EINVAL');
      let id = 0;
      while (process.timers.has(id)) id += 1;
      const event = eventAt === 0 ? struct(20, longs(id), ints(SIGALRM)) : thread.memory.read(eventAt, 20);
      const [value, signal, how] = [longAt(event, 0), event.readInt32LE(8), event.readInt32LE(12)];
      const target =
        how === SIGEV_THREAD_ID
          ? ([...process.threads].find((other) => other.id === event.readInt32LE(16)) ?? fail('EINVAL'))
          : undefined;
      if (how !== SIGEV_NONE && (signal < 1 || signal > signalMax)) fail('EINVAL');
      // Expirations that find the signal still pending are only counted.
      const info = { signal, code: SI_TIMER, value, timer: { id, overruns: 0 } };
      const timer = new IntervalTimer(clock, (count) => {
        const isPending = (target ?? process).pending.has(info);
        info.timer.overruns = isPending ? info.timer.overruns + count : count - 1;
        if (how !== SIGEV_NONE && !isPending) process.signal(info, target);
      });
      timerSignals.set(timer, info);
      if (kindOf(clockId) === 'wall') wallTimers.add(timer);
      process.timers.set(id, timer);
      return give(thread, idAt, ints(id));
    },
    timer_settime(thread, id, flags, at, oldAt) {
      const timer = timerOf(thread, id);
      return set(
        thread,
        timer,
        originOf(wallTimers.has(timer) ? CLOCK_REALTIME : CLOCK_MONOTONIC, flags),
        at,
        oldAt,
      );
    },
    timer_gettime: (thread, id, at) => give(thread, at, settingOf(timerOf(thread, id))),
    timer_getoverrun: (thread, id) => timerSignals.get(timerOf(thread, id))!.timer!.overruns,
    timer_delete(thread, id) {
      timerOf(thread, id).stop();
      thread.process.timers.delete(id | 0);
      return 0;
    },

    timerfd_create(thread, id, flags) {
      unsupportedCalls.checkFlags('timerfd_create', flags, descriptorFlags);
      if (!['wall', 'monotonic'].includes(kindOf(id))) fail('EINVAL');
      return thread.process.descriptors.add(new TimerFile(clock, kindOf(id) === 'wall'), flags);
    },
    timerfd_settime(thread, fd, flags, at, oldAt) {
      const file = timerFileOf(thread, fd);
      if (flags & ~TIMER_ABSTIME) unsupportedCalls.ignore('TFD_TIMER_CANCEL_ON_SET');
      file.expirations = 0;
      return set(
        thread,
        file.timer,
        originOf(file.isByWallClock ? CLOCK_REALTIME : CLOCK_MONOTONIC, flags),
        at,
        oldAt,
      );
    },
    timerfd_gettime: (thread, fd, at) => give(thread, at, settingOf(timerFileOf(thread, fd).timer)),
  };
}
