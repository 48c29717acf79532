/** When a thread that spins may wait for another one, rather than end its run as unsupported. */
import { expect, test } from 'vitest';
import type { ProcessHost } from '../../../sim/engine/world/programs/process-host.ts';
import { lockIsBusy, lockReached } from '../../../sim/programs/linux/managed/layout.ts';
import type { LinuxProcess } from '../../../sim/programs/linux/processes/process.ts';
import type { KernelClock } from '../../../sim/programs/linux/scheduling/clock.ts';
import { LockPauses } from '../../../sim/programs/linux/scheduling/lock-pauses.ts';

const host = { random: { chance: () => false }, run: { shared: (Kind: new () => object) => new Kind() } };
const lockPauses = () => new LockPauses(host as unknown as ProcessHost, {} as KernelClock);

/** A process with one thread, whose last trap is of this kind. */
const processAt = (kind: number, stop?: object) =>
  ({ threads: [{ trap: { kind } }], stop }) as unknown as LinuxProcess;

test.each([
  ['has reached a lock', processAt(lockReached), true],
  ['has reached a busy lock', processAt(lockIsBusy), true],
  ['is in a system call', processAt(0), false],
  ['has reached a lock, but its process is stopped', processAt(lockReached, {}), false],
])('whether a thread may go on spinning if another %s', (_, process, expected) => {
  expect(lockPauses().giveWayToSpinning([process])).toBe(expected);
});

test('threads may only spin ten times in a run', () => {
  const pauses = lockPauses();
  const answers = Array.from({ length: 11 }, () => pauses.giveWayToSpinning([processAt(lockReached)]));
  expect(answers.indexOf(false)).toBe(10);
});
