/** Invariants with a bound of virtual time: what must end in time, and how soon a system must recover. */

import type { History } from '../history.ts';
import { counted, show, showUs } from '../plain.ts';
import { failed, inconclusive, passed, type Subject, shownByStates, type Verdict } from '../verdict.ts';
import { formatCaller } from '../wording.ts';
import { type Invariant, type LivenessCheck, perMachine, type Watcher } from './invariant.ts';
import { type Beginning, RunTime } from './run-time.ts';
import type { Selector } from './selector.ts';

export interface TimeBound {
  readonly withinUs: number;
  /** When the clock starts at the earliest, such as the end of all faults. Default: 0. */
  readonly fromUs?: number;
}

/** Something pending. It keeps its name for as long as it is the same. */
export interface Pending {
  readonly name: string;
  /** What it concerns, besides the machine; its name unless given. */
  readonly about?: Pick<Subject, 'key' | 'ids'>;
}

/** What is pending at one machine. */
class Backlog {
  readonly time = new RunTime();
  /** By name: the last update that had it. */
  readonly names = new Map<string, number>();
  updates = 0;
  /** The pending items that have not been reported, in the order of their deadlines. */
  readonly open = new Map<string, Beginning & Pick<Pending, 'about'>>();
}

/**
 * Nothing is pending at a machine for longer than the bound: a transaction in doubt, an expired lock, a reservation.
 * Time in which the machine is down, paused or overloaded does not count, and a restart ends what was pending. Deadlines
 * are checked with every observation of any machine, so that a machine that is stuck is noticed.
 * @param noun what is pending: `transaction`
 * @param pending the names of what is pending now; `undefined` if the state has no such list
 */
export function pendingAtMost(
  name: string,
  about: string,
  noun: string,
  { withinUs, fromUs = 0 }: TimeBound,
  pending: Selector<Iterable<string | Pending>>,
): Invariant {
  const reads = (state: unknown) => pending(state) !== undefined;
  const start = (): Watcher => {
    const backlogOf = perMachine(() => new Backlog());
    const busy = new Map<string, Backlog>();

    function update(backlog: Backlog, now: Iterable<string | Pending>, atUs: number): void {
      const { names, open } = backlog;
      const update = ++backlog.updates;
      let present = 0;
      for (const duty of now) {
        const what = typeof duty === 'string' ? duty : duty.name;
        const last = names.get(what);
        if (last === update) continue;
        present++;
        names.set(what, update);
        if (last !== undefined) continue;
        const subject = typeof duty === 'string' ? undefined : duty.about;
        open.set(what, { ...backlog.time.begin(atUs, fromUs), about: subject });
      }
      if (present === names.size) return;
      for (const [what, last] of names) {
        if (last === update) continue;
        names.delete(what);
        open.delete(what);
      }
    }

    const observe: Watcher['observe'] = ({ host, up, stalled = false, state, atUs }) => {
      const hostBacklog = backlogOf(host);
      hostBacklog.time.update(up && !stalled, atUs, fromUs);
      update(hostBacklog, (state !== undefined ? pending(state) : undefined) ?? [], atUs);
      if (hostBacklog.open.size > 0) busy.set(host, hostBacklog);
      else busy.delete(host);
      for (const [at, backlog] of busy) {
        for (const [what, beginning] of backlog.open) {
          const missed = backlog.time.missed(beginning, withinUs, atUs, at);
          if (missed === undefined) break;
          backlog.open.delete(what);
          const { sinceUs, about: subject = { ids: [what] } } = beginning;
          const message =
            `${noun} ${show(what)} was still pending on ${at} at ${showUs(atUs)}; it began at ` +
            `${showUs(sinceUs)}, and should have ended by ${missed}`;
          return {
            check: name,
            atUs,
            message,
            ...shownByStates([{ host: at, sinceUs, shows: { pending: what } }], subject),
          };
        }
      }
      return undefined;
    };
    const pendingSinceUs = () =>
      Math.min(...[...busy.values()].flatMap(({ open }) => [...open.values()].map(({ sinceUs }) => sinceUs)));
    return { observe, pendingSinceUs };
  };
  return { name, about, kind: 'always', reads, start };
}

export interface GoodputOptions {
  /** A period before the faults, in virtual microseconds. */
  readonly baselineUs: { readonly from: number; readonly to: number };
  /** How long recovery may take. */
  readonly withinUs: number;
  /** The share of the baseline that must be reached again. */
  readonly percent: number;
}

/**
 * After the faults, as many operations per second succeed as before, or `percent` of that (Bronson et al.,
 * *Metastable Failures in Distributed Systems*, HotOS 2021). An operation counts when it returns.
 */
export function goodputRecovers({ baselineUs, withinUs, percent }: GoodputOptions): LivenessCheck {
  const name = 'goodput-recovers';
  const succeeded = (history: History, from: number, to: number): number =>
    history.filter(({ type, returnUs }) => type === 'ok' && (returnUs ?? -1) >= from && (returnUs ?? -1) < to)
      .length;
  return {
    name,
    about: `Within ${showUs(withinUs)} after the faults, goodput is back to ${percent}% of what it was.`,
    kind: 'eventually',
    judge(history, recoveryUs): Verdict {
      const from = recoveryUs.from + withinUs;
      const beforeUs = baselineUs.to - baselineUs.from;
      const afterUs = recoveryUs.to - from;
      const before = succeeded(history, baselineUs.from, baselineUs.to);
      if (before === 0)
        return inconclusive('no operation succeeded before the faults, so there is no baseline');
      if (afterUs <= 0) return inconclusive(`the recovery phase is no longer than ${showUs(withinUs)}`);
      const after = succeeded(history, from, recoveryUs.to);
      if (after * beforeUs * 100 >= before * afterUs * percent) return passed;
      const message =
        `only ${counted(after, 'operation')} succeeded in the ${showUs(afterUs)} from ${showUs(from)} on, ` +
        `compared with ${before} in the ${showUs(beforeUs)} before the faults: less than ${percent}% of ` +
        `the former goodput`;
      return failed({
        check: name,
        message,
        about: { hosts: [...new Set(history.map(formatCaller))] },
        atUs: recoveryUs.to,
        evidence: { type: 'goodput', before, beforeUs, after, afterUs },
      });
    },
  };
}
