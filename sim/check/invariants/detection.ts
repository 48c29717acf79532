/** Failure detection: strong completeness (Chandra & Toueg, JACM 1996, §2.2) within a bound of time. */

import { showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import { alwaysOver, changes, hasAny, type Invariant, type Revision } from './invariant.ts';
import { type Beginning, RunTime } from './run-time.ts';
import type { Selector } from './selector.ts';

export interface Detector {
  /** How long a running member may believe that a machine is alive after it went down, in virtual microseconds. */
  readonly withinUs: number;
  /** The machines that a member believes to be alive, suspects included, each with its incarnation. */
  readonly believed: Selector<Iterable<readonly [host: string, incarnation: number]>>;
  readonly revision?: Revision;
}

class Member {
  readonly time = new RunTime();
  /** By machine, the incarnation that the member believes to be alive. */
  readonly beliefs = new Map<string, number>();
  /** By machine that is down: when the member should have started to notice. */
  readonly mistakes = new Map<string, Beginning>();
}

/**
 * No member believes that a machine is alive for longer than the bound after it went down. Only time counts in which the
 * machine is down and the member can run. The clock restarts when the member learns of a later incarnation, since late
 * news may have been under way when the machine died. A partition is no exemption for a late detection: a dead machine does not answer.
 */
export function failuresDetected(name: string, about: string, detector: Detector): Invariant {
  const { withinUs, believed, revision } = detector;
  const reads = (state: unknown) => hasAny(believed(state));
  return alwaysOver(name, about, reads, () => {
    const members = new Map<string, Member>();
    const downSinceUs = new Map<string, number>();
    const hasChanged = changes(revision);

    function wentDown(host: string, atUs: number): void {
      if (downSinceUs.has(host)) return;
      downSinceUs.set(host, atUs);
      for (const { beliefs, mistakes, time } of members.values()) {
        if (beliefs.has(host)) mistakes.set(host, time.begin(atUs));
      }
    }

    function cameBack(host: string): void {
      if (!downSinceUs.delete(host)) return;
      for (const { mistakes } of members.values()) mistakes.delete(host);
    }

    function update({ beliefs, mistakes, time }: Member, state: unknown, atUs: number): void {
      const now = new Map(state === undefined ? [] : believed(state));
      for (const host of beliefs.keys()) {
        if (now.has(host)) continue;
        beliefs.delete(host);
        mistakes.delete(host);
      }
      for (const [host, incarnation] of now) {
        if (beliefs.get(host) === incarnation) continue;
        beliefs.set(host, incarnation);
        if (downSinceUs.has(host)) mistakes.set(host, time.begin(atUs));
      }
    }

    return (observation) => {
      const { host, up, stalled = false, state, atUs } = observation;
      const known = members.get(host) ?? new Member();
      members.set(host, known);
      known.time.update(up && !stalled, atUs);
      const isChanged = hasChanged(observation);
      if (!up) {
        known.beliefs.clear();
        known.mistakes.clear();
        wentDown(host, atUs);
      } else {
        cameBack(host);
        if (isChanged) update(known, state, atUs);
      }
      // Deadlines are checked with every observation of any machine, so that a member that is stuck is noticed.
      for (const [member, { time, beliefs, mistakes }] of downSinceUs.size === 0 ? [] : members) {
        for (const [dead, beginning] of mistakes) {
          const missed = time.missed(beginning, withinUs, atUs, member);
          if (missed === undefined) continue;
          mistakes.delete(dead);
          const downUs = downSinceUs.get(dead) ?? beginning.sinceUs;
          const incarnation = beliefs.get(dead);
          const message =
            `${member} still believed at ${showUs(atUs)} that incarnation ${incarnation} of ${dead} was ` +
            `alive, but ${dead} has been down since ${showUs(downUs)}; ${member} should have noticed by ` +
            `${missed}`;
          const states = [
            { host: dead, sinceUs: downUs, shows: { up: false } },
            { host: member, sinceUs: beginning.sinceUs, shows: { believes: dead, incarnation } },
          ];
          return { message, ...shownByStates(states) };
        }
      }
      return undefined;
    };
  });
}
