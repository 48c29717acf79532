/**
 * The moments at which a crash is most likely to reveal a mistake: right after a server may have taken a shortcut past its disk. A
 * crash at a random time seldom falls into the few milliseconds in which that matters.
 */
import type { RandomStream } from '../../../kernel/choices.ts';
import type { Permissions } from '../../../world/faults/permissions.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Fault, FaultOf, Storage } from '../../../world/spec.ts';
import type { EventKinds } from './event-kinds.ts';

/** What a kill needs to wait for such a moment. */
export interface KillContext {
  readonly events: EventKinds;
  readonly random: RandomStream;
  /** The servers that the kill may affect. */
  readonly among: readonly Machine[];
  readonly permissions: Permissions;
  /** Starts another fault, which ends at the latest when the kill begins. */
  readonly provoke: (fault: Fault) => void;
  /** Starts the kill after the current turn, or `afterUs` later. */
  readonly begin: (kill: FaultOf<'kill'>, afterUs?: number) => void;
}

/** All servers lose their power within this time after an answer. */
const outageUsMax = 20_000;

/** Returns false if the kill should wait for something else. */
export function awaitMoment(kill: FaultOf<'kill'>, context: KillContext): boolean {
  const { events, random, among, permissions, begin } = context;
  const choice = random.below(8);
  if (among.length === 0 || choice === 7) return false;
  // The restart shows whether the new file has everything that is needed.
  if (choice < 2) {
    events.atReplacement(among, ({ machine }) => begin(killOf(kill, [machine], permissions.storage('keep'))));
    return true;
  }
  if (kill.storage === 'keep' || !permissions.allowsStorage('lose-all')) return false;
  const lossOf = (machines: readonly Machine[]) => killOf(kill, machines, 'lose-all');
  const mayTargetAll = permissions.mayTargetAll || typeof kill.targets !== 'string';
  const targets = mayTargetAll ? among.map(({ id }) => id) : kill.targets;
  const delay = { dist: 'exponential', meanUs: 30_000 } as const;
  if (permissions.allows('disk')) context.provoke({ kind: 'disk', targets, shape: 'slow', delay, factor: 1 });
  if (choice < 4) return events.atSendBeforeSync(random, among, ({ machine }) => begin(lossOf([machine])));
  // Most shortcuts are for requests that arrive again before the disk has the first copy.
  if (permissions.allows('packet', 'duplicate')) {
    const none = { dist: 'constant', valueUs: 0 } as const;
    context.provoke({ kind: 'packet', targets, loss: [0, 1], duplicate: [1, 1], delay: none });
  }
  // What one server has not stored, others may have. If all lose their power, nothing hides the mistake.
  const isOutage = mayTargetAll && permissions.downMax === undefined && random.below(2) === 1;
  const afterUs = isOutage ? random.below(outageUsMax) : 0;
  events.afterEarlyAnswer(among, (machine) => begin(lossOf(isOutage ? among : [machine]), afterUs));
  return true;
}

/** An immediate kill of these machines. */
export const killOf = (
  kill: FaultOf<'kill'>,
  machines: readonly Machine[],
  storage: Storage,
): FaultOf<'kill'> => ({
  ...kill,
  targets: machines.map(({ id }) => id),
  storage,
  afterEffects: machines.map(() => 0),
});
